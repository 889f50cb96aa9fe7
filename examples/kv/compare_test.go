package main

import (
	"bytes"
	"cmp"
	"flag"
	"fmt"
	"math/rand/v2"
	"net"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/examples/internal/proctest"
	"github.com/pando-go/pando/examples/kv/internal/kvtest"
	"github.com/pando-go/pando/examples/kv/internal/store"
)

var (
	compareCommands = flag.Int("compare", 3000, "how many random `commands` are compared with a real redis-server in each version of the protocol")
	compareSeed     = flag.Uint64("compare-seed", 1, "`seed` of the commands that are compared")
)

// difference is one from a real redis-server that README.md names.
type difference struct {
	command string   // with its first arguments
	after   []string // what comes before it, if it matters
}

var differences = []difference{
	{command: "client help"},
	{command: "client no-touch on"},
	{command: "client setinfo lib-name x"},
	{command: "cluster help"},
	{command: "cluster meet nosuch 1"},
	{command: "cluster nodes"},
	{command: "cluster setslot 1 node nosuch"},
	{command: "command count"},
	{command: "command docs get"},
	{command: "command getkeysandflags get a"},
	{command: "command help"},
	{command: "command info get"},
	{command: "command list filterby aclcat string"},
	{command: "config get maxmemory-samples"},
	{command: "config help"},
	{command: "config set nosuch x"},
	{command: "info server"},
	{command: "srandmember {t}a -1048577", after: []string{"sadd {t}a x"}},
	{command: "hrandfield {t}a -1048577", after: []string{"hset {t}a x y"}},
	{command: "hello", after: []string{"multi"}},
	{command: "flushall", after: []string{"multi"}},
	{command: "flushdb", after: []string{"multi"}},
	{command: "exec", after: []string{"multi", "dbsize", "set {t}a 1"}},
	{command: "exec", after: []string{"set {t}a 1", "watch {t}none", "del {t}a", "multi"}},
}

// unqueued are commands that random transactions have none of: some are answered last in
// them, and others depend on chance.
var unqueued = []string{"dbsize", "keys", "scan", "hrandfield", "randomkey", "spop", "srandmember"}

// TestSystemCompare sends the same random commands to this server and to a real one. A
// reply may differ only where differences says so, and each of those must differ.
func TestSystemCompare(t *testing.T) {
	proctest.LongOnly(t)
	for _, version := range []string{"2", "3"} {
		t.Run("RESP"+version, func(t *testing.T) {
			t.Parallel()
			redis := realCluster(t)
			withNodes(t, 1, levelMemory, false, func(_ *clustertest.Kit, nodes []*testNode) {
				c := &comparison{t: t, r: rand.New(rand.NewPCG(*compareSeed, 9)), redis: redis, kv: nodes[0], version: version, told: map[string]bool{}}
				nodes[0].client.id, _ = strconv.ParseInt(strings.Trim(redis.Ask(t, kvtest.Words("client id")...), ":\r\n"), 10, 64)
				c.known()
				for c.sent < *compareCommands {
					c.sequence()
				}
			})
		})
	}
}

// realCluster starts a server that has all slots.
func realCluster(t *testing.T) *kvtest.Redis {
	_, port, _ := net.SplitHostPort(proctest.Ports(t, 1)[0])
	redis := kvtest.StartRedis(t, "--cluster-enabled", "yes", "--cluster-port", port)
	redis.Ask(t, kvtest.Words("cluster addslotsrange 0 16383")...)
	proctest.Eventually(t, 30*time.Second, func() error {
		if got := redis.Ask(t, kvtest.Words("get a")...); got != "$-1\r\n" {
			return fmt.Errorf("a cluster of one redis-server says %q", got)
		}
		return nil
	})
	return redis
}

// comparison is two connections that get the same commands.
type comparison struct {
	t       *testing.T
	r       *rand.Rand
	redis   *kvtest.Redis
	kv      *testNode
	version string
	sent    int
	queue   bool // between MULTI and EXEC
	last    []string
	told    map[string]bool // commands whose difference was told
}

// ask sends a command to both and returns what they say.
func (c *comparison) ask(args [][]byte) (want, got string) {
	c.last = append(c.last, fmt.Sprintf("%q", bytes.Join(args, []byte(" "))))
	want = c.redis.Ask(c.t, args...)
	c.kv.wire.out = nil
	words := make([][]byte, len(args))
	for i, a := range args {
		words[i] = bytes.Clone(a)
	}
	c.kv.serve([][][]byte{words})
	return want, string(c.kv.wire.out)
}

// begin makes both forget everything.
func (c *comparison) begin() {
	c.queue = false
	for _, command := range []string{"reset", "flushall", "hello " + c.version} {
		c.ask(kvtest.Words(command))
	}
	c.last = nil
}

// known sees that each difference that is allowed is still there.
func (c *comparison) known() {
	for _, d := range differences {
		c.begin()
		for _, command := range d.after {
			c.ask(kvtest.Words(command))
		}
		if want, got := c.ask(kvtest.Words(d.command)); same(kvtest.Words(d.command), want, got) {
			c.t.Errorf("%s: both say %.200q: it is no difference any more", d.command, got)
		}
	}
}

// sequence is commands on keys that the ones before have changed, until the servers may
// have something different in them.
func (c *comparison) sequence() {
	c.begin()
	for range 300 {
		args := c.command()
		c.sent++
		want, got := c.ask(args)
		switch name := string(args[0]); {
		case !same(args, want, got):
			if !c.allowed(args, got) && !c.told[name] {
				c.told[name] = true
				c.t.Errorf("-compare-seed %d, command %d: after %s\n got %.300q\nwant %.300q", *compareSeed, c.sent, strings.Join(c.last[max(0, len(c.last)-8):], "\n"), got, want)
			}
			return
		case name == "spop":
			return
		case name == "multi":
			c.queue = true
		case name == "exec" || name == "discard" || name == "reset":
			c.queue = false
		}
	}
}

func (c *comparison) allowed(args [][]byte, got string) bool {
	command := strings.ToLower(string(bytes.Join(args, []byte(" "))))
	if command == "exec" { // only as not done, since a key that was watched may have changed
		return got == "*-1\r\n" || got == "_\r\n"
	}
	return slices.ContainsFunc(differences, func(d difference) bool {
		return (command == d.command || strings.HasPrefix(command, d.command+" ")) && (!slices.Contains(d.after, "multi") || c.queue)
	})
}

// others are commands that are not on the keys of one slot; K is a key, W any word.
var others = strings.FieldsFunc(`
ping|ping W|ping W W|echo|echo W|select W|select 0|asking|readonly|readwrite|role|time W|wait 0 W|wait W -1
multi|multi|multi|multi|exec|exec|exec|exec|exec|exec|discard|watch K|watch K K|watch K other|unwatch|reset
client|client W|client getname|client getname W|client setname W|client setname W W|client id|client id W|client info W
client list W|client list type W|client list type normal|client list type pubsub|client list id W|client no-evict W
command count W|command getkeys|command getkeys W K|command getkeys get K|command getkeys mset K W K W|command getkeys ping W
command getkeys sintercard 2 K K|command getkeys sintercard 3 K|command getkeys watch K K|command list W|command list filterby pattern xyz*
command list filterby module x|command list filterby W W|command info nosuch|command W|command docs nosuch
config|config W|config get|config get save|config get nosuch|config get appendonly save|config resetstat|config resetstat W
cluster|cluster W|cluster keyslot|cluster keyslot K|cluster keyslot W|cluster keyslot foo{bar}{zap}|cluster countkeysinslot W
cluster countkeysinslot 15891|cluster getkeysinslot W W|cluster getkeysinslot 15891 100|cluster myid W|cluster replicas W|cluster slots W
cluster forget nosuch|cluster count-failure-reports nosuch|cluster failover W|cluster links W|cluster meet W
hello|hello W|hello 2|hello 3|hello 3 W|hello 2 setname W|hello 3 auth W W|auth|auth W|auth W W|auth default W|auth W W W
dbsize|dbsize W|dbsize|randomkey|keys W|keys *|keys W|scan W|scan 0|scan 0 W W|scan 0 count 100 W W|scan 0 type W|scan 0 match W|scan 0 match W type W
flushall|flushall W|flushdb async|flushdb W W|info nosuch|mget K other|mset K W other W|del K other|sinterstore K K other|nosuch|nosuch W K|@get K`, func(r rune) bool { return r == '|' || r == '\n' })

func (c *comparison) command() [][]byte {
	args := c.anyCommand()
	for c.queue && slices.Contains(unqueued, string(args[0])) {
		args = c.anyCommand()
	}
	return args
}

func (c *comparison) anyCommand() [][]byte {
	if c.r.IntN(4) == 0 {
		args := kvtest.Words(others[c.r.IntN(len(others))])
		for i, word := range args {
			switch string(word) {
			case "K":
				args[i] = kvtest.Key(c.r)
			case "W":
				args[i] = kvtest.Word(c.r)
			}
		}
		return args
	}
	cmd := commandList[c.r.IntN(len(commandList))]
	return lasting(kvtest.Args(c.r, cmd.Name, cmd.Arity, cmd.First, cmd.Last, cmd.Step))
}

// commandList is in an order of its own, so that a seed says everything.
var commandList = slices.SortedFunc(slices.Values(store.Commands()), func(a, b *store.Command) int { return cmp.Compare(a.Name, b.Name) })

// lasting makes keys expire long after the test or at once: the clocks of the two
// servers differ.
func lasting(args [][]byte) [][]byte {
	for i := 2; i < len(args); i++ {
		timed := i == 2 && (strings.Contains(string(args[0]), "expire") || strings.HasSuffix(string(args[0]), "setex"))
		switch strings.ToUpper(string(args[i-1])) {
		case "EX", "PX", "EXAT", "PXAT":
			timed = true
		}
		if n, err := strconv.Atoi(string(args[i])); timed && err == nil && n > 0 && n < 1000 {
			args[i] = []byte("10000000")
		}
	}
	return args
}

// same compares two replies as far as they do not depend on chance, on the order in
// which a server keeps things, on time, and on names of connections.
func same(args [][]byte, want, got string) bool {
	if want == got {
		return true
	}
	if want == "" || got == "" || want[0] != got[0] || want[0] == '-' {
		return false
	}
	switch name := strings.ToLower(string(args[0])); name {
	case "ttl", "pttl", "expiretime", "pexpiretime":
		return want[1] != '-' && got[1] != '-'
	case "spop", "srandmember", "hrandfield", "randomkey", "hello":
		return strings.Count(want, "\r\n") == strings.Count(got, "\r\n")
	case "client":
		return strings.Contains(want+got, "addr=")
	case "scan":
		whole := "*2\r\n$1\r\n0\r\n"
		return string(args[1]) != "0" || !strings.HasPrefix(want, whole) || !strings.HasPrefix(got, whole) || sorted(want) == sorted(got)
	case "hscan", "sscan":
		return string(args[2]) != "0" || sorted(want) == sorted(got)
	case "exec", "hgetall", "hkeys", "hvals", "smembers", "sinter", "sunion", "sdiff", "keys", "cluster", "config":
		return sorted(want) == sorted(got)
	}
	return false
}

// sorted are the lines of a reply in an order of their own, without lengths and what
// tells of connections; large numbers may be times.
func sorted(reply string) string {
	var lines []string
	for line := range strings.SplitSeq(reply, "\r\n") {
		switch {
		case line == "" || line[0] == '$' && line != "$-1" || line[0] == '=' || line == "txt:" || strings.Contains(line, "addr="):
		case len(line) > 6 && line[0] == ':':
			lines = append(lines, ":large")
		default:
			lines = append(lines, line)
		}
	}
	slices.Sort(lines)
	return strings.Join(lines, "\n")
}
