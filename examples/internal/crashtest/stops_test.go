package crashtest

import (
	"fmt"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/pando-go/pando/examples/internal/proctest"
)

// TestSystemAnyTwoDirectoriesHaveEveryWrite stops three nodes one after another, while each takes writes. Any
// two of them must then serve every acknowledged write.
func TestSystemAnyTwoDirectoriesHaveEveryWrite(t *testing.T) {
	proctest.FullOnly(t)
	for name, signal := range map[string]syscall.Signal{"SIGTERM": syscall.SIGTERM, "SIGKILL": syscall.SIGKILL} {
		for _, order := range []string{"012", "021", "102", "120", "201", "210"} {
			for lost := range 3 {
				t.Run(fmt.Sprintf("%s-%s-without-%d", name, order, lost), func(t *testing.T) {
					t.Parallel()
					c := &counterCluster{t: t, ports: proctest.Ports(t, 9), dirs: [3]string{t.TempDir(), t.TempDir(), t.TempDir()}}
					c.stopUnderLoad(order, signal)
					c.checkWithout(lost)
				})
			}
		}
	}
}

// countersPerNode is the number of counters that are written through each node.
const countersPerNode = 8

type counterCluster struct {
	t            *testing.T
	ports        []string // three each for the cluster, HTTP and the admin service
	dirs         [3]string
	acknowledged [3 * countersPerNode]atomic.Int64
}

func (c *counterCluster) start(node int) *proctest.Process {
	cmd := exec.Command(os.Args[0])
	cmd.Env = append(os.Environ(), counterNodeVariable+"={}",
		"PANDO_SEEDS="+strings.Join(c.ports[:3], ","), "PANDO_ADDRESS="+c.ports[node], "PANDO_DIR="+c.dirs[node],
		"PANDO_HTTP="+c.ports[3+node], "PANDO_ADMIN="+c.ports[6+node],
		"PANDO_SECRET="+strings.Repeat("s", 32), "PANDO_TOKEN="+strings.Repeat("t", 32))
	if _, err := cmd.StdinPipe(); err != nil {
		c.t.Fatal(err)
	}
	return proctest.StartCommand(c.t, cmd)
}

// increment returns a counter's new value.
func (c *counterCluster) increment(via, counter int) (int64, error) {
	text, err := get(fmt.Sprintf("%s/%d", c.ports[3+via], counter), 10*time.Second)
	if err != nil {
		return 0, err
	}
	return strconv.ParseInt(text, 10, 64)
}

func (c *counterCluster) stopUnderLoad(order string, signal syscall.Signal) {
	var processes [3]*proctest.Process
	for node := range processes {
		processes[node] = c.start(node)
	}
	var stopped atomic.Bool
	var writers sync.WaitGroup
	defer writers.Wait()
	defer stopped.Store(true)
	for counter := range c.acknowledged {
		writers.Go(func() {
			for ; !stopped.Load(); time.Sleep(50 * time.Millisecond) {
				if sum, err := c.increment(counter/countersPerNode, counter); err == nil {
					c.acknowledged[counter].Store(sum)
				}
			}
		})
	}
	c.awaitWrites(0, 1, 2)
	for i, digit := range order {
		p := processes[digit-'0']
		if err := p.Cmd.Process.Signal(signal); err != nil {
			c.t.Fatal(err)
		}
		if code := p.Ends(patience); signal == syscall.SIGTERM && code != 0 {
			c.t.Errorf("node %c has exited with %d, want 0", digit, code)
		}
		switch i {
		case 0:
			c.awaitWrites(int(order[1]-'0'), int(order[2]-'0'))
		case 1:
			time.Sleep(3 * time.Second) // for writes that the last node must not acknowledge
		}
	}
}

// awaitWrites waits until each counter of some nodes has been written again.
func (c *counterCluster) awaitWrites(nodes ...int) {
	for _, node := range nodes {
		for counter := node * countersPerNode; counter < (node+1)*countersPerNode; counter++ {
			before := c.acknowledged[counter].Load()
			proctest.Eventually(c.t, patience, func() error {
				if c.acknowledged[counter].Load() == before {
					return fmt.Errorf("node %d acknowledges no write of counter %d", node, counter)
				}
				return nil
			})
		}
	}
}

// checkWithout starts two nodes without the third.
func (c *counterCluster) checkWithout(lost int) {
	via := (lost + 1) % 3
	c.start(via)
	c.start((lost + 2) % 3)
	for counter := range c.acknowledged {
		var sum int64
		proctest.Eventually(c.t, patience, func() (err error) {
			sum, err = c.increment(via, counter)
			return err
		})
		if acknowledged := c.acknowledged[counter].Load(); sum <= acknowledged {
			c.t.Errorf("without directory %d, counter %d is %d after another write, but %d was acknowledged", lost, counter, sum, acknowledged)
		}
	}
}
