package sim

import (
	"errors"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/internal/membership/core"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/internal/testsupport/race"
	"github.com/pando-go/pando/seedjoin"
)

// tampered is a core whose inputs pass through change, which drops an input by returning nil.
type tampered struct {
	Machine
	change func(core.Input) core.Input
}

func (m tampered) Step(now time.Time, in core.Input) error {
	if in = m.change(in); in == nil {
		return nil
	}
	return m.Machine.Step(now, in)
}

// TestNameRulesAreNeeded undoes each rule about names by changing what the transport reports.
func TestNameRulesAreNeeded(t *testing.T) {
	race.SkipPure(t)
	for _, tc := range []struct {
		name, file, invariant string
		change                func(core.Input) core.Input
	}{
		{"handshakes are not reported", "stale-cache-behind-nat.txt", "delay", func(in core.Input) core.Input {
			if _, ok := in.(seedjoin.Connected); ok {
				return nil
			}
			return in
		}},
		{"a refusal at the remembered address is reported", "refusal-at-remembered-address.txt", "one", func(in core.Input) core.Input {
			if f, ok := in.(core.SendFailed); ok && f.To.Address == Address(2) {
				f.Nobody = true
				return f
			}
			return in
		}},
		{"the wait never ends", "seed-never-answers.txt", "delay", func(in core.Input) core.Input {
			if p, ok := in.(*core.Packet); ok && p.To.Address == Address(1) {
				return nil
			}
			return in
		}},
	} {
		t.Run(tc.name, func(t *testing.T) {
			text, err := os.ReadFile(filepath.Join("testdata", "names", tc.file))
			if err != nil {
				t.Fatal(err)
			}
			_, err = ParseScript(string(text)).Run(Config{New: func(cfg core.Config) (Machine, error) {
				m, err := newCore(cfg)
				return tampered{m, tc.change}, err
			}})
			if f, ok := errors.AsType[*Failure](err); !ok || f.Invariant != tc.invariant {
				t.Errorf("got %v, want a violation of %s", err, tc.invariant)
			}
		})
	}
}

// TestRandomNames plays scenarios with faulty resolvers and changing IP addresses.
func TestRandomNames(t *testing.T) {
	race.SkipPure(t)
	first, n := uint64(1), longtest.Pick(10, 300)
	if *oneSeed != 0 {
		first, n = *oneSeed, 1
		t.Log(randomNames(first))
	} else if *fresh > 0 {
		first, n = uint64(time.Now().UnixNano()), *fresh
	}
	for seed := first; seed < first+uint64(n); seed++ {
		if _, err := randomNames(seed).Run(Config{}); err != nil {
			t.Errorf("repeat with -run TestRandomNames -seed=%d: %v\nshortest scenario:\n%s", seed, err, Shrink(randomNames(seed), Config{}))
		}
	}
}

// randomNames is like [Random], but most faults concern names.
func randomNames(seed uint64) Script {
	g := &generator{rng: rand.New(rand.NewPCG(seed, 7))}
	g.write("seed %d", seed)
	g.configure(2 + g.rng.IntN(5))
	g.seeds = max(g.seeds, 1+g.rng.IntN(len(g.all)))
	g.write("seeds %s", nodeList(g.all[:g.seeds]))
	g.write("names")
	if g.chance(60) {
		g.write("nat %s", nodeList(g.randomNodes(1+g.rng.IntN(2*len(g.all)))))
	}
	if g.chance(30) {
		g.resolverFault()
	}
	g.startAll()
	for range 2 + g.rng.IntN(8) {
		switch n := g.rng.IntN(100); {
		case n < 30:
			g.resolverFault()
		case n < 60:
			g.restartElsewhere()
		case n < 70:
			g.write("disconnect %s", nodeList(g.someNodes()))
		case n < 80:
			g.write("dns ok %s", nodeList(g.someNodes()))
		case n < 83:
			g.write("finish 150s")
		default:
			g.fault()
		}
		g.runUpTo(6 * time.Second)
	}
	g.repair(g.all)
	return ParseScript(strings.Join(g.lines, "\n"))
}

func (g *generator) someNodes() []int { return g.randomNodes(1 + g.rng.IntN(len(g.all))) }

func (g *generator) resolverFault() {
	switch at := nodeList(g.someNodes()); g.rng.IntN(4) {
	case 0:
		g.write("dns down %s", at)
	case 1:
		g.write("dns slow %s %dms", at, 1+g.rng.IntN(2000))
	default: // the last node never runs, so its address refuses connections
		g.write("dns wrong %s | %s %s", at, name(g.randomNode()), name(1+g.rng.IntN(len(g.all)+1)))
	}
}

// restartElsewhere restarts nodes at new or reused IP addresses, mostly behind stale caches.
func (g *generator) restartElsewhere() {
	if g.chance(80) {
		g.write("dns stale %s", nodeList(g.randomNodes(1+g.rng.IntN(2*len(g.all)))))
	}
	ids := g.someNodes()
	if g.chance(40) {
		ids = g.all[:g.seeds/2+1]
	}
	g.write("crash %s", nodeList(ids))
	if g.chance(50) {
		g.write("swap %s", nodeList(shuffled(g.rng, append([]int{len(g.all) + 1}, ids...))[g.rng.IntN(2):]))
	}
	if g.chance(60) {
		g.write("move %s", nodeList(ids[g.rng.IntN(len(ids)):]))
	}
	g.write("start %s", nodeList(ids))
}
