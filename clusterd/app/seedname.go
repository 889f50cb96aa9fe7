package app

import (
	"context"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/operations/health"
)

// A node checks its name often while records from before its start may still be cached, and rarely afterwards.
const (
	cachedRecordTime  = 10 * time.Minute
	earlyNameInterval = 2 * time.Second
	lateNameInterval  = 30 * time.Second
)

// seedName checks the name that a node has found among the seeds. If its machine has inherited the IP
// address of another seed, an outdated record may have given it that seed's name.
type seedName struct {
	machine machine
	seeds   []string // among which the name was found; empty if it was configured

	actual  atomic.Pointer[string] // the seed that leads to this machine instead, or nil
	stopped atomic.Bool
}

// Install implements clusterd.Service.
func (s *seedName) Install(n *clusterd.Node) error {
	health.Register(n.System(), func() []health.Finding {
		actual := s.actual.Load()
		if actual == nil {
			return nil
		}
		return []health.Finding{{
			Condition: health.AddressUnresolved,
			Text:      fmt.Sprintf("it took its name from DNS, which now says that its machine is %s", *actual),
			Remedy: "if DNS is right, stop this node and any node that runs as " + *actual + ", and only then start them again; set " +
				envAddress + " on seeds whose IP addresses change",
		}}
	})
	return nil
}

// watch stops a node whose name proves wrong before it has joined, so that its next start finds the right
// one. A member only reports it, because a wrong answer must not stop a node that serves.
func (s *seedName) watch(ctx context.Context, n *clusterd.Node) {
	own := n.System().Address()
	if len(s.seeds) < 2 || !isName(own) {
		return
	}
	for start, joined := time.Now(), false; ; {
		pause := earlyNameInterval
		if time.Since(start) > cachedRecordTime {
			pause = lateNameInterval
		}
		select {
		case <-time.After(pause):
		case <-ctx.Done():
			return
		}
		actual := s.findOtherSeed(ctx, own)
		if s.actual.Swap(actual) == nil && actual != nil {
			n.System().Log().Warn("this machine now has the name of another seed", "seed", *actual,
				"remedy", "see docs/operations/troubleshooting.md#a-name-does-not-resolve")
		}
		if joined = joined || n.Self().Status != 0; actual != nil && !joined {
			s.stopped.Store(true)
			_ = n.Close() // Run reports the reason
			return
		}
	}
}

// findOtherSeed returns the one seed that leads to this machine, if own leads elsewhere, and otherwise nil.
func (s *seedName) findOtherSeed(ctx context.Context, own string) *string {
	ctx, cancel := context.WithTimeout(ctx, resolveTimeout)
	defer cancel()
	if local, err := s.machine.localSeeds(ctx, []string{own}); err != nil || len(local) > 0 {
		return nil
	}
	if local, _ := s.machine.localSeeds(ctx, s.seeds); len(local) == 1 && local[0] != own {
		return &local[0]
	}
	return nil
}

// err returns why watch has stopped the node, or nil.
func (s *seedName) err() error {
	if !s.stopped.Load() {
		return nil
	}
	return fmt.Errorf("an outdated DNS record gave this node the name of another seed, and its machine is %s; "+
		"start it again, and set %s on seeds whose IP addresses change", *s.actual.Load(), envAddress)
}
