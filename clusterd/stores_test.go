package clusterd

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"
)

// keeper is a service that keeps data and compares a value.
type keeper struct{ data, value string }

func (k keeper) Install(n *Node) error {
	if k.data == "" {
		return n.ServiceHandle().Compare("audit.format", k.value)
	}
	return errors.Join(n.ServiceHandle().KeepsData("audit", k.data), n.ServiceHandle().Compare("audit.format", k.value))
}

// TestJoinComparesServiceDataAndSettings: a service's data and options are compared at joining,
// also by a member that has neither, as far as data goes.
func TestJoinComparesServiceDataAndSettings(t *testing.T) {
	nodeTest(t, func(t *testing.T, c *cluster) {
		with := func(address string, k ...Service) Config {
			cfg := c.config(address)
			cfg.Seeds, cfg.Services = []string{"a:1"}, k
			return cfg
		}
		a, b := c.start(with("a:1")), c.start(with("b:1", keeper{"1", "x"}))
		c.sees(a, "a:1", "b:1")
		c.sees(b, "a:1", "b:1")
		for _, tt := range []struct {
			seed string
			keeper
			want string // in the refusal; "" = it is let in
		}{
			{"a:1", keeper{"2", "x"}, "the data of audit is 2 here and 1 there"},
			{"b:1", keeper{"", "y"}, `audit.format is "y" here and "x" in the cluster`},
			{"a:1", keeper{"1", "x"}, ""},
		} {
			cfg := with("c:1", tt.keeper)
			cfg.Seeds = []string{tt.seed}
			n := c.start(cfg)
			ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
			err := n.Ready(ctx)
			cancel()
			var refused *RefusedError
			if tt.want == "" && err != nil || tt.want != "" && (!errors.As(err, &refused) || !strings.Contains(refused.Reason, tt.want)) {
				t.Errorf("%+v: got %v, want %q", tt.keeper, err, tt.want)
			}
			c.crash(n)
		}
	})
}

// A node whose Meta fills its limit cannot announce its data, but speaks the same protocol as any other.
func TestFullMetaLeavesNoRoom(t *testing.T) {
	nodeTest(t, func(t *testing.T, c *cluster) {
		var last *Node
		for _, address := range []string{"a:1", "b:1"} {
			cfg := c.config(address)
			cfg.Meta = map[string]string{"k": strings.Repeat("x", metaLimit-1)}
			cfg.Services = []Service{keeper{"1", "x"}}
			last = c.start(cfg)
			c.ready(last)
		}
		members := last.View().Members
		if len(members) != 2 {
			t.Fatalf("got %d members, want 2", len(members))
		}
		for _, m := range members {
			if m.Info.Speaks() != last.maxProtocol() {
				t.Errorf("%s speaks version %d, want %d", m.Address, m.Info.Speaks(), last.maxProtocol())
			}
		}
	})
}

func TestKeepsDataRefusesBadNames(t *testing.T) {
	n := &Node{}
	for _, bad := range [][2]string{{"", "1"}, {"audit", ""}, {"a b", "1"}, {"audit", "1=2"}} {
		if err := n.ServiceHandle().KeepsData(bad[0], bad[1]); err == nil {
			t.Errorf("KeepsData(%q, %q) is taken", bad[0], bad[1])
		}
	}
}

// TestDataThatWasGivenUpIsNotShown: after Yield a node tells no member of its data, whether a
// service tells of it again or the program describes the node anew.
func TestDataThatWasGivenUpIsNotShown(t *testing.T) {
	nodeTest(t, func(t *testing.T, c *cluster) {
		older, later := c.separateClusters(func(cfg *Config) { cfg.ReportIslands = true })
		n := older[0]
		if err := n.ServiceHandle().KeepsData("audit", "1"); err != nil {
			t.Fatal(err)
		}
		for _, x := range []string{"a:1", "b:1"} {
			c.join(x, "c:1", "d:1", "e:1")
		}
		time.Sleep(20 * time.Second)
		if err := n.Yield(t.Context()); err != nil {
			t.Fatal(err)
		}
		c.sees(later[0], "a:1", "b:1", "c:1", "d:1", "e:1")
		if err := errors.Join(n.ServiceHandle().KeepsData("audit", "1"), n.Describe(t.Context(), Description{Version: "2"})); err != nil {
			t.Fatal(err)
		}
		time.Sleep(10 * time.Second)
		if info := later[0].member(n.self()).Info; info.Version != "2" || len(info.Meta) > 0 {
			t.Errorf("got version %q and %v, want version 2 and no data", info.Version, info.Meta)
		}
	})
}
