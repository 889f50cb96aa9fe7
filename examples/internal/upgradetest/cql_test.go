package upgradetest

import (
	"bytes"
	"fmt"
	"path/filepath"
	"testing"

	"github.com/pando-go/pando/examples/internal/proctest"
	"github.com/pando-go/pando/examples/internal/released/cqlclient"
)

// TestSystemUpgradeCQL rolls the CQL server forward and back, and with it the ring and replicated
// data. After each step it creates a table, every node writes to it, and every node reads all tables.
func TestSystemUpgradeCQL(t *testing.T) {
	from, to := startParallel(t)
	dir := t.TempDir()
	c := newCluster(t, "cql", func(c *cluster, node int) []string {
		return []string{"-clients", c.public[node], "-dir", filepath.Join(dir, fmt.Sprint(node))}
	}, peersSettled)
	c.form(from)
	c.cql(0, "CREATE KEYSPACE IF NOT EXISTS shop WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}")
	tables := []string{c.fillTable(0, "shop.before")}
	for _, b := range []build{to, from} {
		for node := range nodes {
			c.replace(node, b)
			tables = append(tables, c.fillTable(node, fmt.Sprint("shop.step", len(tables))))
			for _, table := range tables {
				c.checkTable(table)
			}
		}
	}
}

// fillTable creates a table through one node, and writes a row through each. It returns the name.
func (c *cluster) fillTable(creator int, table string) string {
	c.cql(creator, "CREATE TABLE IF NOT EXISTS "+table+" (part int, node int, a text, b text, PRIMARY KEY (part, node))")
	for node := range nodes {
		c.cql(node, fmt.Sprintf("INSERT INTO %s (part, node, a, b) VALUES (1, %d, 'a%[2]d', 'b%[2]d')", table, node))
	}
	return table
}

func (c *cluster) checkTable(table string) {
	const want = "a0 b0 a1 b1 a2 b2"
	for node := range nodes {
		if got := c.cql(node, "SELECT a, b FROM "+table+" WHERE part = 1"); got != want {
			c.t.Errorf("%s at node %d: got %q, want %q", table, node, got, want)
		}
	}
}

// cql executes an idempotent statement and returns its cells. It retries errors, because a new
// schema takes a moment to reach every node.
func (c *cluster) cql(node int, statement string) string {
	c.t.Helper()
	var cells [][]byte
	proctest.Eventually(c.t, patience, func() (err error) {
		cells, err = cqlclient.Query(c.public[node], statement)
		return err
	})
	return string(bytes.Join(cells, []byte(" ")))
}

// peersSettled asks each node whether it knows all others.
func peersSettled(c *cluster) error {
	for node, address := range c.public {
		if peers, err := cqlclient.Query(address, "SELECT host_id FROM system.peers"); len(peers) != nodes-1 {
			return fmt.Errorf("node %d knows %d peers: %v", node, len(peers), err)
		}
	}
	return nil
}
