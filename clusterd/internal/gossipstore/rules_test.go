package gossipstore

import (
	"flag"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/internal/testsupport/race"
)

var findFlag = flag.Uint64("find", 0, "TestRules tries this many seeds for a rule in place of the stored one")

// withoutOne lists rules of the protocol, each with a scenario that fails when only that rule
// is taken out, and what is then reported.
var withoutOne = []struct {
	name     string
	off      rules
	scenario func(rules) error
	want     string // part of what is reported
}{
	{"refuse", rules{refuse: true}, random(16), "again"},
	{"confirmed", rules{confirmed: true}, random(165), "deleted at"},
	{"keep", rules{keep: true}, random(121), "deleted at"},
	{"welcome", rules{welcome: true}, random(273), "deleted at"},
	{"halfway", rules{halfway: true}, purgeWhileCutOff, "differ"},
	{"disown", rules{disown: true}, unsubscribeWhileAway, "deleted at"},
	{"copy first", rules{copyFirst: true}, random(3), "differ"},
	{"clock", rules{clock: true}, yearAhead, "lost"},
	{"generation", rules{generation: true}, random(2), "deleted at"},
	{"moves", rules{moves: true}, replaced, "at Most"},
	{"merge store", rules{mergeStore: true}, func(off rules) error { return startOrders(1, off) }, "acknowledged"},
	{"flush", rules{flush: true}, powerLoss, "acknowledged"},
	{"owner", rules{owner: true}, random(15), "no member"},
}

// random is a scenario of TestRandom. Stored seeds tell their scenarios with rounds of one length.
func random(seed uint64) func(rules) error {
	return func(off rules) error {
		off.hurry = true
		return randomScenario(seed, off)
	}
}

// yearAhead plays a node that is cut off for five seconds, writes, and returns. Meanwhile
// another one has joined whose clock is more than a year ahead.
func yearAhead(off rules) error {
	w := newWorld(1, 5, off)
	w.keep = 30 * time.Second // half of it must cover the cut and the lag of the watermarks
	for _, p := range w.procs {
		p.m.cfg.GCGrace, p.m.cfg.Retention = w.keep, w.keep
	}
	w.play(45 * time.Second)
	away, fresh := w.procs[0], w.procs[4]
	away.write(Write{Table: "t", Key: "k", Value: "before"})
	w.play(time.Second)
	w.start(fresh)
	fresh.skew = 2 * 365 * 24 * time.Hour
	w.play(time.Second, 1, 0, 0, 0, 0)
	away.write(Write{Table: "t", Key: "k", Value: "v"})
	w.play(4 * time.Second)
	w.play(5*time.Second, 0, 0, 0, 0, 0)
	if away.lost > 0 {
		w.fail("%v has lost what it wrote while it was away", away.node)
	}
	w.equal()
	return w.err
}

// TestRules shows what each rule of the protocol is there for. -find=N looks for seeds.
func TestRules(t *testing.T) {
	race.SkipPure(t)
	for _, c := range withoutOne {
		t.Run(strings.ReplaceAll(c.name, " ", "-"), func(t *testing.T) {
			if *findFlag > 0 {
				find(t, c.off)
				return
			}
			if err := c.scenario(rules{}); err != nil {
				t.Fatalf("fails with all rules: %v", err)
			}
			if err := c.scenario(c.off); err == nil || !strings.Contains(err.Error(), c.want) {
				t.Errorf("without the rule: got %v, want %q", err, c.want)
			}
		})
	}
}

func find(t *testing.T, off rules) {
	found := 0
	for seed := *firstFlag; seed < *firstFlag+*findFlag && found < 2; seed++ {
		if err := random(seed)(off); err != nil {
			found++
			t.Logf("seed %d: %.300v", seed, err)
		}
	}
}
