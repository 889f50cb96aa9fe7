package released

import (
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/examples/internal/proctest"
	"github.com/pando-go/pando/examples/internal/released/cqlclient"
)

// sample describes how to store data in a sample server and read it back.
type sample struct {
	name          string
	flags         []string
	writes, reads []string
	query         func(address, request string) (reply string, err error)
	backup        func(t *testing.T, node sampleNode, to string)
	restore       func(t *testing.T, from, to string)
}

// sampleNode is a running one-node cluster of a sample.
type sampleNode struct {
	*proctest.Process
	clients, admin string
}

// TestSystemSampleData starts each sample on the directory of a released node that was killed, and
// on its restored backup. The sample must reply to all queries as the release did.
func TestSystemSampleData(t *testing.T) {
	longOnly(t)
	t.Setenv("PANDO_TOKEN", adminToken)
	for _, s := range []sample{kvSample, cqlSample} {
		t.Run(s.name, func(t *testing.T) { forEachArchive(t, s.name+".zip", s.record, s.check) })
	}
}

func (s sample) record(t *testing.T, dir string) {
	node := s.start(t, filepath.Join(dir, "node"))
	defer node.Kill()
	for _, request := range s.writes {
		s.ask(t, node, request)
	}
	var replies []byte
	for _, request := range s.reads {
		replies = fmt.Appendf(replies, "%s|%s\n", request, s.ask(t, node, request))
	}
	must(t, os.WriteFile(filepath.Join(dir, "replies.txt"), replies, 0o600))
	s.backup(t, node, filepath.Join(dir, "backup"))
}

func (s sample) check(t *testing.T, dir string) {
	replies, err := os.ReadFile(filepath.Join(dir, "replies.txt"))
	must(t, err)
	adoptStores(t, filepath.Join(dir, "node"))
	s.restore(t, filepath.Join(dir, "backup"), filepath.Join(dir, "restored"))
	for _, name := range []string{"node", "restored"} {
		node := s.start(t, filepath.Join(dir, name))
		for line := range strings.Lines(string(replies)) {
			request, want, _ := strings.Cut(strings.TrimSpace(line), "|")
			equal(t, name+": "+request, s.ask(t, node, request), want)
		}
		node.Kill()
	}
}

func (s sample) start(t *testing.T, dir string) sampleNode {
	ports := proctest.Ports(t, 3)
	node := sampleNode{clients: ports[1], admin: ports[2]}
	args := []string{"node", "-fast", "-replicas", "1", "-dir", dir, "-listen", ports[0], "-seeds", ports[0], "-clients", node.clients, "-admin", node.admin}
	node.Process = proctest.StartCommand(t, exec.Command(build(t, "examples/"+s.name), append(args, s.flags...)...))
	return node
}

// ask retries a request that fails, since the node may still be starting.
func (s sample) ask(t *testing.T, node sampleNode, request string) (reply string) {
	t.Helper()
	proctest.Eventually(t, time.Minute, func() (err error) {
		reply, err = s.query(node.clients, request)
		return err
	})
	return reply
}

var kvSample = sample{
	name: "kv", flags: []string{"-shards", "2"},
	writes: []string{
		"SET text zürich", "INCRBY count 42", "SET expiring v EXAT 7000000000", "SET deleted v", "DEL deleted",
		"RPUSH list a b c", "LPOP list", "HSET hash f1 v1 f2 v2", "SADD set x y z", "SREM set z",
	},
	reads: []string{
		"GET text", "GET count", "GET expiring", "EXPIRETIME expiring", "EXISTS deleted", "LRANGE list 0 -1",
		"HMGET hash f1 f2", "HLEN hash", "SISMEMBER set x", "SCARD set", "DBSIZE",
	},
	query: queryKV,
	backup: func(t *testing.T, node sampleNode, to string) {
		run(t, build(t, "examples/kv"), "backup", "-from", node.clients, "-to", to)
	},
	restore: func(t *testing.T, from, to string) {
		run(t, build(t, "examples/kv"), "restore", "-from", from, "-to", to)
	},
}

func queryKV(address, command string) (string, error) {
	conn, err := net.DialTimeout("tcp", address, time.Minute)
	if err != nil {
		return "", err
	}
	defer conn.Close()
	if err := conn.SetDeadline(time.Now().Add(time.Minute)); err != nil {
		return "", err
	}
	if _, err := fmt.Fprintf(conn, "%s\r\nQUIT\r\n", command); err != nil {
		return "", err
	}
	all, err := io.ReadAll(conn)
	reply, complete := strings.CutSuffix(string(all), "+OK\r\n")
	if !complete || strings.HasPrefix(reply, "-") {
		return "", fmt.Errorf("%s: got %q, %v", command, all, err)
	}
	return fmt.Sprintf("%q", reply), nil
}

var cqlStores = []string{"rows", "schema"}

var cqlSample = sample{
	name: "cql",
	writes: []string{
		"CREATE KEYSPACE shop WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}",
		"CREATE TABLE shop.names (id int PRIMARY KEY, name text)", // one value column has its own row format
		"INSERT INTO shop.names (id, name) VALUES (1, 'truncated')",
		"TRUNCATE shop.names",
		"INSERT INTO shop.names (id, name) VALUES (2, 'ada')",
		"CREATE TABLE shop.carts (user text, at timestamp, item text, price double, PRIMARY KEY (user, at)) WITH CLUSTERING ORDER BY (at DESC)",
		"INSERT INTO shop.carts (user, at, item, price) VALUES ('ada', 1000, 'pen', 1.5)",
		"INSERT INTO shop.carts (user, at, item, price) VALUES ('ada', 2000, 'ink', 2.5) USING TTL 630720000", // the maximum: record again within 20 years
		"INSERT INTO shop.carts (user, at, item, price) VALUES ('ada', 3000, 'deleted', 3.5)",
		"DELETE FROM shop.carts WHERE user = 'ada' AND at = 3000",
		"DELETE price FROM shop.carts WHERE user = 'ada' AND at = 1000",
		"CREATE TABLE shop.types (a ascii, b bigint, c blob, d boolean, e date, f float, g inet, h smallint, i time, j timeuuid, k tinyint, l uuid, m varchar, PRIMARY KEY (a, b))",
		"INSERT INTO shop.types (a, b, c, d, e, f, g, h, i, j, k, l, m) VALUES ('a', -2, 0xff00, true, '2026-01-02', 0.5, '127.0.0.1', 8, '10:00:00', now(), 11, uuid(), 'ü')",
		"CREATE TABLE shop.dropped (id int PRIMARY KEY, name text)",
		"DROP TABLE shop.dropped",
		"CREATE TABLE shop.tuned (id int PRIMARY KEY, name text) WITH gc_grace_seconds = 60 AND compaction = {'class': 'LeveledCompactionStrategy'}",
	},
	reads: []string{
		"SELECT keyspace_name, replication FROM system_schema.keyspaces WHERE keyspace_name = 'shop'",
		"SELECT table_name, column_name, kind, type, clustering_order FROM system_schema.columns WHERE keyspace_name = 'shop'",
		"SELECT id, name, WRITETIME(name) FROM shop.names",
		"SELECT name FROM shop.names WHERE id = 2",
		"SELECT at, item, price, WRITETIME(item) FROM shop.carts WHERE user = 'ada'",
		"SELECT item FROM shop.carts WHERE user = 'ada' AND at > 1000",
		"SELECT * FROM shop.types WHERE a = 'a' AND b = -2",
		"SELECT gc_grace_seconds, compaction FROM system_schema.tables WHERE keyspace_name = 'shop' AND table_name = 'tuned'",
	},
	query: func(address, statement string) (string, error) {
		cells, err := cqlclient.Query(address, statement)
		return fmt.Sprintf("%+q", cells), err
	},
	backup: func(t *testing.T, node sampleNode, to string) {
		must(t, os.Mkdir(to, 0o700))
		for _, name := range cqlStores {
			run(t, build(t, pandoctl), "-admin", node.admin, "backup-node", filepath.Join(to, name), name)
		}
	},
	restore: func(t *testing.T, from, to string) {
		for _, name := range cqlStores {
			run(t, build(t, pandoctl), "restore", filepath.Join(to, name), filepath.Join(from, name))
		}
	},
}
