package entity_test

import (
	"sync/atomic"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/entity"
)

func TestGracefulStopLetsAttemptsFinish(t *testing.T) {
	for name, stop := range map[string]func(f *fleet, node int) error{
		"leave":            func(f *fleet, node int) error { return f.Node(node).Close() },
		"cluster shutdown": func(f *fleet, node int) error { return f.Node(node).Shutdown(f.Context()) },
		"last node": func(f *fleet, node int) error {
			f.must(f.Node(node%3 + 1).Close())
			f.must(f.Node((node+1)%3 + 1).Close())
			return f.Node(node).Close()
		},
	} {
		t.Run(name, func(t *testing.T) {
			var began atomic.Int64
			f := new(fleet)
			if name == "last node" {
				f.replicas = 1 // with more, its shards pause
			}
			f.run(t, func(f *fleet) {
				node := f.primaryOf("ada")
				task := attempts(func(a *entity.Attempt) (string, error) {
					began.Add(1)
					time.Sleep(4 * time.Second)
					for _, id := range f.ids() { // so the other nodes must still serve
						if _, err := add.Call(a, a, id, 1); err != nil {
							return "", err
						}
					}
					return "done", nil
				})
				f.do("ada", func(c *turn) { work.Start(c, "", task) })
				f.Eventually("the attempt runs", func() bool { return began.Load() > 0 })
				f.must(stop(f, node))
				<-f.Node(node).Done()
				advance(5 * time.Second)
			})
			f.run(t, func(f *fleet) { f.wantNotes("ada", "done") })
			equal(t, "attempts", began.Load(), 1)
		})
	}
}

func TestLeaveKeepsHalfOfItsTimeForTheHandOff(t *testing.T) {
	for deadline, want := range map[time.Duration]time.Duration{time.Minute: 5 * time.Second, 6 * time.Second: 3 * time.Second} {
		new(fleet).run(t, func(f *fleet) {
			f.do("ada", func(c *turn) { work.Start(c, "", attempts(awaitCancel)) })
			advance(time.Second)
			began := time.Now()
			f.must(f.Node(f.primaryOf("ada")).Leave(f.within(deadline)))
			if took := time.Since(began); took < want || took > want+3*time.Second {
				f.Errorf("Leave with a deadline of %v took %v, want a little more than %v", deadline, took, want)
			}
		})
	}
}
