package sharding_test

import (
	"log/slog"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/sharding"
)

// poller may have its loop in Started, where it never sees the order to stop.
type poller struct{ blocks bool }

func (p poller) Started(c *actor.Context[string]) error {
	if p.blocks {
		<-c.Context().Done()
	}
	return nil
}

func (poller) Receive(*actor.Context[string], string) error { return nil }

// pollerLines counts the log lines that name a poller.
type pollerLines struct{ atomic.Int32 }

func (l *pollerLines) Write(line []byte) (int, error) {
	if strings.Contains(string(line), "kind=poller id=") {
		l.Add(1)
	}
	return len(line), nil
}

// TestEntityThatHoldsUpAMoveIsNamed: its slot serves nobody meanwhile, and nothing else tells why.
func TestEntityThatHoldsUpAMoveIsNamed(t *testing.T) {
	for _, blocks := range []bool{false, true} {
		lines := new(pollerLines)
		kind := actor.NewKind("poller", func(string) actor.Behavior[string] { return poller{blocks} })
		clustertest.Run(t, 1, func(int) clusterd.Config {
			return clusterd.Config{
				Seeds: []string{"n1:1"}, Logger: slog.New(slog.NewTextHandler(lines, nil)),
				Services: []clusterd.Service{sharding.Host(kind, sharding.Always(sharding.Numbered(2)...))},
			}
		}, func(k *clustertest.Kit) {
			time.Sleep(time.Second)
			k.Add()
			time.Sleep(8 * time.Second)
			if n := lines.Load(); n > 0 != blocks {
				k.T.Errorf("got %d lines that name a poller; it blocks: %v", n, blocks)
			}
		})
	}
}
