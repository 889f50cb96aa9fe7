package overloadtest

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/internal/testsupport/race"
	"github.com/pando-go/pando/clusterd/sharding"
)

const (
	// pageNodeVariable makes the test binary run a node with pages, and holds its address.
	pageNodeVariable = "OVERLOADTEST_PAGE_NODE"
	containerMiB     = 200 // the watchdog kills a node above this
	pageBytes        = 100_000
)

// page gets a text of the size that its message says.
type page struct{ sharding.Movable[string] }

func (p *page) Receive(c *actor.Context[string], size string) error {
	n, err := strconv.Atoi(size)
	p.State = strings.Repeat("x", n)
	c.Reply(n)
	return err
}

var pages = actor.NewKind("page", func(string) actor.Behavior[string] { return new(page) })

// runPageNode answers each line of its input with a line.
func runPageNode(address string) {
	ctx := context.Background()
	node, err := clusterd.Start(ctx, clusterd.Config{
		Name: "pages", Listen: address, Seeds: os.Args[2:], Version: os.Args[1], LeaveTimeout: time.Minute,
		Services: []clusterd.Service{sharding.Host(pages)},
	})
	if err == nil {
		err = node.Ready(ctx)
	}
	if err != nil {
		log.Fatal(err)
	}
	for in := bufio.NewScanner(os.Stdin); in.Scan(); {
		switch command, arg, _ := strings.Cut(in.Text(), " "); command {
		case "write":
			_, err := actor.Ask[int](ctx, sharding.Ref(node, pages, arg).With(strconv.Itoa(pageBytes)).Within(time.Minute))
			fmt.Println(err)
		case "count":
			counts := sharding.Stats(node).Kinds[0]
			fmt.Println(counts.Slots, counts.Entities)
		case "leave":
			fmt.Println(strings.ReplaceAll(fmt.Sprint(errors.Join(node.Close(), node.Err())), "\n", "; "))
			return
		}
	}
}

// pageNode is a process that a watchdog kills as the kernel would in a container.
type pageNode struct {
	t       *testing.T
	address string
	in      io.Writer
	out     *bufio.Reader
	peakMiB atomic.Int64
}

func startPageNode(t *testing.T, address, version string, seeds []string) *pageNode {
	self, _ := os.Executable()
	cmd := exec.Command(self, append([]string{version}, seeds...)...)
	cmd.Env = []string{pageNodeVariable + "=" + address, fmt.Sprint("GOMEMLIMIT=", containerMiB*9/10, "MiB")}
	log, err := os.Create(filepath.Join(t.TempDir(), "log"))
	if err != nil {
		t.Fatal(err)
	}
	defer log.Close()
	cmd.Stderr, cmd.SysProcAttr = log, &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	in, inErr := cmd.StdinPipe()
	out, outErr := cmd.StdoutPipe()
	if err := errors.Join(inErr, outErr, cmd.Start()); err != nil {
		t.Fatal(err)
	}
	n := &pageNode{t: t, address: address, in: in, out: bufio.NewReader(out)}
	go n.watch(t.Context(), cmd.Process)
	t.Cleanup(func() {
		_, _ = cmd.Process.Kill(), cmd.Wait()
		t.Logf("%s (%s) has had at most %d MiB", address, version, n.peakMiB.Load())
		if text, _ := os.ReadFile(log.Name()); t.Failed() {
			t.Logf("its log ends with:\n%s", text[max(0, len(text)-3000):])
		}
	})
	return n
}

func (n *pageNode) watch(ctx context.Context, p *os.Process) {
	for ; ctx.Err() == nil && n.peakMiB.Load() <= containerMiB; time.Sleep(20 * time.Millisecond) {
		status, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", p.Pid))
		_, rest, _ := strings.Cut(string(status), "RssAnon:")
		var kiB int64
		_, _ = fmt.Sscan(rest, &kiB) // the process may have ended
		n.peakMiB.Store(max(n.peakMiB.Load(), kiB>>10))
	}
	_ = p.Kill()
}

func (n *pageNode) do(command string) string {
	n.t.Helper()
	fmt.Fprintln(n.in, command)
	line, err := n.out.ReadString('\n')
	if err != nil {
		n.t.Fatalf("%s: %s has died, after using %d MiB", command, n.address, n.peakMiB.Load())
	}
	return strings.TrimSpace(line)
}

// countPages waits until no slot moves, and returns the number of entities.
func countPages(t *testing.T, nodes ...*pageNode) (total int) {
	t.Helper()
	var last string
	eventually(t, "no slot moves", func() error {
		time.Sleep(time.Second)
		previous, allSlots := last, 0
		last, total = "", 0
		for _, n := range nodes {
			var slots, entities int
			line := n.do("count")
			if _, err := fmt.Sscan(line, &slots, &entities); err != nil {
				return err
			}
			last, allSlots, total = last+line+"; ", allSlots+slots, total+entities
		}
		if last != previous || allSlots != 16384 {
			return fmt.Errorf("got the slots and entities %s after %s", last, previous)
		}
		return nil
	})
	return total
}

var lostStates = regexp.MustCompile(`the states of (\d+) entities are lost`)

func TestSystemRollingRestartKillsNoReceiver(t *testing.T) {
	if longtest.Only(t); race.Enabled || longtest.Pick(0, 1) == 0 {
		t.Skip("it takes a minute, and measures the memory of processes")
	}
	for name, c := range map[string]struct {
		filledMiB int
		fits      bool
	}{"two thirds": {containerMiB * 2 / 3, false}, "two fifths": {containerMiB * 2 / 5, true}} {
		t.Run(name, func(t *testing.T) {
			const idleMiB, heapPerPage = 12, 108 << 10
			seeds, written := freeAddresses(t, 3), 3*(c.filledMiB-idleMiB)<<20/heapPerPage
			var nodes []*pageNode
			for _, address := range seeds {
				nodes = append(nodes, startPageNode(t, address, "old", seeds))
			}
			countPages(t, nodes...)
			for id := range written {
				if got := nodes[0].do(fmt.Sprint("write ", id)); got != "<nil>" {
					t.Fatalf("page %d of %d: %s", id, written, got)
				}
			}
			left := written
			for i, n := range nodes {
				result, lost := n.do("leave"), 0
				if m := lostStates.FindStringSubmatch(result); m != nil {
					lost, _ = strconv.Atoi(m[1])
				} else if result != "<nil>" {
					t.Fatalf("leave %d: %s", i+1, result)
				}
				nodes[i] = startPageNode(t, n.address, "new", seeds)
				got := countPages(t, nodes...)
				t.Logf("leave %d has reported %d lost states, and %d of %d remain", i+1, lost, got, left)
				if got != left-lost {
					t.Errorf("got %d states, want %d", got, left-lost)
				}
				left = got
			}
			if c.fits != (left == written) || left < written*2/3 {
				t.Errorf("%d of %d states remain; want all: %t, and more than a crash would leave", left, written, c.fits)
			}
		})
	}
}
