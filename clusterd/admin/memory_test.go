package admin

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/internal/operations/health"
	"github.com/pando-go/pando/clusterd/internal/operations/inspect/adminapi"
	"github.com/pando-go/pando/clusterd/sharding"
)

func TestFullMemoryNamesItsCause(t *testing.T) {
	sleeper := actor.Func(func(_ *actor.Context[time.Duration], d time.Duration) error { time.Sleep(d); return nil })
	rooms := actor.NewKind("room", func(string) actor.Behavior[time.Duration] { return sleeper() })
	for name, c := range map[string]struct {
		receiver            func(n *clusterd.Node, i int) actor.Ref[time.Duration]
		text, remedy, wrong string
	}{
		"many entities": {
			func(n *clusterd.Node, i int) actor.Ref[time.Duration] { return sharding.Ref(n, rooms, fmt.Sprint(i)) },
			"the kind room has the most in-memory entities (300)", "sharding.AtMost or sharding.PassivateAfter", "faster",
		},
		"slow entity": {
			func(n *clusterd.Node, _ int) actor.Ref[time.Duration] { return sharding.Ref(n, rooms, "lobby") },
			"messages are waiting for an entity of the kind room", "make that receiver faster", "AtMost",
		},
		"slow actor": {
			func(n *clusterd.Node, _ int) actor.Ref[time.Duration] {
				_, _ = actor.Spawn(n.System(), "slow", sleeper) // the name is taken after the first call
				return actor.RefOf[time.Duration](n.System(), n.System().Proto().NewLocalPID("slow"))
			},
			"messages are waiting for an actor that accepts time.Duration", "make that receiver faster", "AtMost",
		},
	} {
		t.Run(name, func(t *testing.T) {
			clustertest.Run(t, 1, func(int) clusterd.Config {
				return clusterd.Config{Services: []clusterd.Service{sharding.Host(rooms)}}
			}, func(k *clustertest.Kit) {
				n := k.Node(1)
				for i := range 300 {
					c.receiver(n, i).Tell(100 * time.Millisecond)
				}
				time.Sleep(6 * time.Second)
				if found := memoryFindings(n, adminapi.Memory{}); found != nil {
					k.T.Errorf("below the limit: got %+v", found)
				}
				n.System().ServiceHandle().Memory().Set(80<<20, 100<<20)
				c.receiver(n, 0).Tell(0)
				var text, remedy string
				for _, p := range newMonitor(n).overview().Problems {
					if p.Code == health.MemoryFull.Code && p.Urgent {
						text, remedy = p.Text, p.Remedy
					}
				}
				if !strings.Contains(text, "80 of 100 MB") || !strings.Contains(text, c.text) || !strings.Contains(remedy, c.remedy) || strings.Contains(remedy, c.wrong) {
					k.T.Errorf("got %q and %q, want %q and %q", text, remedy, c.text, c.remedy)
				}
				time.Sleep(time.Minute)
			})
		})
	}
}

// A node that refuses work has room for few states, and could not restart the entities that lose theirs.
func TestNotSafeToStopWhileAnotherNodeIsFull(t *testing.T) {
	full := adminapi.Report{Address: "full:1", Healthy: true, Findings: []adminapi.Problem{{Code: health.MemoryFull.Code}}}
	high := adminapi.Report{Address: "high:1", Healthy: true, Findings: []adminapi.Problem{{Code: health.MemoryHigh.Code}}}
	for name, c := range map[string]struct {
		own   adminapi.Kind
		other adminapi.Report
		risky bool
	}{
		"in-memory entities":        {adminapi.Kind{Entities: 1}, full, true},
		"no entities":               {adminapi.Kind{}, full, false},
		"durable entities":          {adminapi.Kind{Entities: 1, Durable: true}, full, false},
		"only this node is full":    {adminapi.Kind{Entities: 1}, adminapi.Report{Address: "other:1", Healthy: true}, false},
		"the other refuses nothing": {adminapi.Kind{Entities: 1}, high, false},
	} {
		own := adminapi.Report{Address: "own:1", Healthy: true, Kinds: []adminapi.Kind{c.own}, Findings: full.Findings}
		risks := membershipRisks(adminapi.Overview{Nodes: []adminapi.Report{own, c.other}}, own.Address)
		if got := strings.Contains(fmt.Sprint(risks), "too little memory"); got != c.risky {
			t.Errorf("%s: got the risks %q", name, risks)
		}
	}
}

// note gets a text of the size that its message says.
type note struct{ sharding.Movable[string] }

func (n *note) Receive(_ *actor.Context[time.Duration], size time.Duration) error {
	n.State = strings.Repeat("x", int(size))
	return nil
}

// sealedNote is a note that ignores all messages but the first.
type sealedNote struct{ note }

func (n *sealedNote) Receive(c *actor.Context[time.Duration], size time.Duration) error {
	c.Become(actor.Func(func(*actor.Context[time.Duration], time.Duration) error { return nil })())
	return n.note.Receive(c, size)
}

func TestStopChecksAddUpTheStates(t *testing.T) {
	testStopChecks(t, func(string) actor.Behavior[time.Duration] { return new(note) })
}

func TestStopChecksAddUpTheStatesAfterBecome(t *testing.T) {
	testStopChecks(t, func(string) actor.Behavior[time.Duration] { return new(sealedNote) })
}

func testStopChecks(t *testing.T, newNote func(string) actor.Behavior[time.Duration]) {
	notes := actor.NewKind("note", newNote)
	runNodes(t, 3, func(int) clusterd.Config {
		return clusterd.Config{Services: []clusterd.Service{sharding.Host(notes)}}
	}, nil, func(r *rig) {
		time.Sleep(10 * time.Second) // until the slots have their homes
		for i, n := 0, 0; n < 30; i++ {
			if id := fmt.Sprint(i); sharding.Home(r.Node(1), notes.Name, id) == r.Address(1) {
				sharding.Ref(r.Node(1), notes, id).Tell(100 << 10)
				n++
			}
		}
		time.Sleep(time.Second)
		for name, c := range map[string]struct {
			second, third uint64 // limits in MiB, of which 60% are in use
			fits          bool
		}{
			"too little room":                {4, 4, false},
			"room on both together":          {6, 6, true}, // but not for its whole heap
			"room for the whole heap":        {4, 400, true},
			"a node that has no known limit": {4, 0, true},
		} {
			for i, limit := range []uint64{100, c.second, c.third} {
				r.Node(i+1).System().ServiceHandle().Memory().Set(limit<<20*6/10, limit<<20)
			}
			for _, q := range []struct {
				at           int
				method, path string
			}{{1, "GET", "/safe-to-stop"}, {2, "GET", "/safe-to-stop?member=n1:1"}, {1, "POST", "/leave?dry-run=true"}} {
				status, text := r.ask(q.at, q.method, q.path, nil)
				if objects := strings.Contains(text, "would lose states"); objects == c.fits || c.fits && status != http.StatusOK {
					r.T.Errorf("%s: %s: got %d %s", name, q.path, status, text)
				}
			}
		}
	})
}
