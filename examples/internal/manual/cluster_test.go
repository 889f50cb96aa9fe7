package manual

import (
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/examples/internal/proctest"
)

// patience limits each wait for a cluster of real processes.
const patience = time.Minute

// TestGuidesShareOnePoll checks that both programs have the poll of the page on actors, unchanged.
func TestGuidesShareOnePoll(t *testing.T) {
	source := read(t, filepath.Join(root, "examples", "cluster", "poll.go"))
	if read(t, filepath.Join(root, "examples", "polls", "poll.go")) != source {
		t.Error("poll.go differs between examples/cluster and examples/polls")
	}
	page := read(t, filepath.Join(root, "docs", "building-blocks", "actors.md"))
	_, declarations, _ := strings.Cut(source, "\n)\n\n")
	declarations, _, _ = strings.Cut(declarations, "\n\n// Polls is")
	for declaration := range strings.SplitSeq(declarations, "\n\n") {
		if declaration == "" || !strings.Contains(page, declaration) {
			t.Errorf("actors.md lacks this part of poll.go:\n%s", declaration)
		}
	}
}

// TestSystemClusterGuide runs the commands of "A cluster of actors" in order, and expects the output that it shows.
func TestSystemClusterGuide(t *testing.T) {
	proctest.Skip(t)
	w := newWalk(t, "docs/start/cluster.md")
	w.program = proctest.Build(t, "examples/cluster")

	w.commands() // the first seed
	w.prints(1)
	w.commands()   // a vote
	w.commands()   // two joins
	w.prints(1, 2) // node 3 may be up before it reads its events
	w.commands()   // votes on the other nodes
	w.commands()   // the greeters

	w.interrupt(3)
	w.prints(1, 2)
	w.commands() // the votes have moved
	w.commands() // and return to the restarted node

	w.kill(3)
	w.prints(1, 2)
	w.commands() // the votes are lost

	w.interrupt(1)
	w.prints(2)
	w.start("-listen", w.addresses[0], "-http", w.addresses[3])
	w.nodes[w.addresses[0]].Says(patience, w.addresses[1]+" is up")
	if len(w.blocks) > 0 {
		t.Errorf("%v: the test does not reach this block", w.blocks[0])
	}
}

// TestSystemReadmeCluster builds the README's first program, and takes it through joins, a kill and a leave.
func TestSystemReadmeCluster(t *testing.T) {
	proctest.LongOnly(t)
	proctest.Skip(t)
	w := newWalk(t, "README.md")
	all := blocks(t, filepath.Join(root, "README.md"))
	first := slices.IndexFunc(all, func(b block) bool { return b.file == "main.go" })
	w.program = buildSource(t, w.ports.Replace(all[first].text))
	w.blocks = slices.DeleteFunc(w.blocks, func(b block) bool { return b.line < all[first].line })

	visited := regexp.MustCompile(`(?m)^visit (\d+), from \S+ to (\S+) <nil>$`)
	if example := w.blocks[1]; !visited.MatchString(example.text) {
		t.Fatalf("%v: the program prints no such line", example)
	}
	// visit waits for the next visit from a node to a room that is not on the node gone.
	visit := func(from, gone string) (count int, host string) {
		t.Helper()
		log := w.nodes[from].Log
		seen := len(log.String())
		proctest.Eventually(t, patience, func() error {
			for _, m := range visited.FindAllStringSubmatch(log.String()[seen:], -1) {
				if host = m[2]; host != gone {
					count, _ = strconv.Atoi(m[1])
					return nil
				}
			}
			return fmt.Errorf("%s has not visited the room", from)
		})
		return count, host
	}
	number := func(address string) int { return slices.Index(w.addresses, address) + 1 }
	other := func(address string) string { return w.addresses[number(address)%3] }

	w.commands()
	var before int
	var host string
	for _, from := range w.addresses[:3] {
		count, at := visit(from, "")
		if count <= before {
			t.Fatalf("%s made visit %d after visit %d", from, count, before)
		}
		before, host = count, at
	}

	w.kill(number(host))
	count, heir := visit(other(host), host)
	if count >= before {
		t.Fatalf("after the kill: got visit %d, want a new room, with fewer than %d", count, before)
	}

	w.start(host)
	for count < before { // a count that a new room does not have
		count, heir = visit(host, "")
	}
	w.interrupt(number(heir))
	if after, _ := visit(other(heir), heir); after <= count {
		t.Errorf("after the leave: got visit %d, want more than %d", after, count)
	}
}

// walk follows a page whose nodes listen on the ports 7001 to 7003 and 8081 to 8083. It uses free ports instead.
type walk struct {
	t         *testing.T
	program   string
	addresses []string // in the order of the page's ports, which decides the leader and the placement
	ports     *strings.Replacer
	blocks    []block // the remaining commands and outputs
	nodes     map[string]*proctest.Process
	seen      map[*proctest.Process]int // the length of each log at the last stop of a node
}

func newWalk(t *testing.T, page string) *walk {
	w := &walk{t: t, addresses: proctest.ConsecutivePorts(t, 6), nodes: map[string]*proctest.Process{}, seen: map[*proctest.Process]int{}}
	var pairs []string
	for i, port := range []string{"7001", "7002", "7003", "8081", "8082", "8083"} {
		pairs = append(pairs, "127.0.0.1:"+port, w.addresses[i])
	}
	w.ports = strings.NewReplacer(pairs...)
	w.blocks = slices.DeleteFunc(blocks(t, filepath.Join(root, page)), func(b block) bool { return b.lang != "sh" && b.lang != "" })
	return w
}

// next returns the lines of the next block, which must be in the given language.
func (w *walk) next(lang string) []string {
	w.t.Helper()
	if len(w.blocks) == 0 || w.blocks[0].lang != lang {
		w.t.Fatalf("want a block in the language %q, but the remaining ones are %v", lang, w.blocks)
	}
	text := w.ports.Replace(w.blocks[0].text)
	w.blocks = w.blocks[1:]
	return strings.Split(strings.TrimSpace(text), "\n")
}

// commands runs the next block. If it has requests, the block after it has their responses.
func (w *walk) commands() {
	w.t.Helper()
	var responses []string
	for _, line := range w.next("sh") {
		line, _, _ = strings.Cut(line, " #")
		switch words := strings.Fields(line); words[0] {
		case "go": // the program is already built
		case "/tmp/polls", "./hello":
			w.start(words[1:]...)
		case "curl":
			if responses == nil {
				responses = w.next("")
			}
			responses = w.curl(words[1:], responses)
		default:
			w.t.Fatalf("unknown command %q", line)
		}
	}
	if len(responses) > 0 {
		w.t.Fatalf("no request returned %q", responses)
	}
}

// start starts a node, and waits until it is up.
func (w *walk) start(args ...string) {
	w.t.Helper()
	address, up := args[0], "member="+args[0]+" status=up"
	if args[0] == "-listen" {
		address, up = args[1], args[1]+" is up"
		args = append(args, "-seeds", strings.Join(w.addresses[:2], ","))
	}
	w.nodes[address] = proctest.StartCommand(w.t, exec.Command(w.program, args...))
	w.nodes[address].Says(patience, up)
}

// curl expects the response to be the first lines of want, and returns the others. It repeats a GET, because a
// move may be under way. Before a POST, it waits until the node has learned where the poll is.
func (w *walk) curl(args, want []string) (rest []string) {
	w.t.Helper()
	method, within, url := http.MethodGet, patience, "http://"+args[len(args)-1]
	if args[0] == "-X" {
		method, within = args[1], 0
		_, home, _ := strings.Cut(want[0], ",")
		proctest.Eventually(w.t, patience, func() error {
			if got, err := w.request(http.MethodGet, url); err != nil || !strings.HasSuffix(got[0], home) {
				return fmt.Errorf("GET %s: got %q and error %v, want it to end with %q", url, got, err, home)
			}
			return nil
		})
	}
	proctest.Eventually(w.t, within, func() error {
		got, err := w.request(method, url)
		if err != nil || len(got) > len(want) || !slices.Equal(got, want[:len(got)]) {
			return fmt.Errorf("curl %v: got %q and error %v, want the start of %q", args, got, err, want)
		}
		rest = want[len(got):]
		return nil
	})
	return rest
}

// request returns the lines of a response.
func (w *walk) request(method, url string) ([]string, error) {
	request, err := http.NewRequestWithContext(w.t.Context(), method, url, nil)
	if err != nil {
		return nil, err
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	return strings.Split(strings.TrimSpace(string(body)), "\n"), err
}

// prints waits until the numbered nodes have printed the lines of the next block, since a node was last stopped.
func (w *walk) prints(nodes ...int) {
	w.t.Helper()
	for _, line := range w.next("") {
		for _, n := range nodes {
			p := w.nodes[w.addresses[n-1]]
			proctest.Eventually(w.t, patience, func() error {
				if !strings.Contains(p.Log.String()[w.seen[p]:], line+"\n") {
					return fmt.Errorf("node %d has not printed %q", n, line)
				}
				return nil
			})
		}
	}
}

// interrupt presses Ctrl-C on a node, and waits until it has left.
func (w *walk) interrupt(n int) {
	w.t.Helper()
	w.forgetOutput()
	p := w.nodes[w.addresses[n-1]]
	if err := p.Cmd.Process.Signal(os.Interrupt); err != nil {
		w.t.Fatal(err)
	}
	if code := p.Ends(patience); code != 0 {
		w.t.Fatalf("node %d exited with %d, want 0", n, code)
	}
}

func (w *walk) kill(n int) {
	w.forgetOutput()
	w.nodes[w.addresses[n-1]].Kill()
}

func (w *walk) forgetOutput() {
	for _, p := range w.nodes {
		w.seen[p] = len(p.Log.String())
	}
}

// buildSource builds a program that is not in the tree, and returns the path of the executable.
func buildSource(t *testing.T, source string) string {
	t.Helper()
	program := filepath.Join(t.TempDir(), "program.exe")
	goWithFile(t, "page.go", source, "build", "-ldflags=-s", "-o", program)
	return program
}
