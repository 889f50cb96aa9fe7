package router

import (
	"fmt"
	"testing"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/sharding/placement"
	"github.com/pando-go/pando/clusterd/internal/sharding/slotset"
)

// BenchmarkManyKinds: what is done for each kind takes ten times as long for ten times the kinds,
// since none of them looks at the slots of the others.
func BenchmarkManyKinds(b *testing.B) {
	const used = 2000 // slots of each kind
	now := time.Now()
	for _, c := range []struct {
		name string
		do   func(t *Tokens)
	}{
		{"Usages", func(t *Tokens) { t.TakeUsages() }},
		{"Passivate", func(t *Tokens) {
			now = now.Add(time.Hour)
			t.Passivate(now)
			t.background.Wait()
		}},
		{"Drop", func(t *Tokens) { // a slot that is not here, so that each round finds the same
			for name := range t.kinds {
				t.Apply(placement.Drop{Kind: name, Slots: slotset.SetOf(used)})
			}
		}},
	} {
		for _, kinds := range []int{7, 70} {
			b.Run(fmt.Sprint(c.name, "/", kinds), func(b *testing.B) {
				sys, err := actor.NewSystem(actor.Config{Address: "here:1"})
				if err != nil {
					b.Fatal(err)
				}
				defer sys.Close(b.Context())
				t, err := NewTokens(TokensConfig{System: sys, MayAct: func() bool { return true }, MayBeReplaced: func() bool { return false }, Poke: func() {}, SlotsStopped: func(placement.Stopped) {}})
				if err != nil {
					b.Fatal(err)
				}
				for i := range kinds {
					name := fmt.Sprint("k", i)
					Host(t, actor.NewKind(name, func(string) actor.Behavior[int] { return new(counter) }), Options{Idle: time.Hour})
					for slot := range uint16(used) {
						s := t.lockSlot(key{name, slot})
						s.state = here
						s.queue("x")
						s.shard.Unlock()
					}
				}
				for b.Loop() {
					c.do(t)
				}
			})
		}
	}
}
