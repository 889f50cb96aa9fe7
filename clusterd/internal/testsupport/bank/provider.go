package bank

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/entity"
)

// OutageText is the text of the provider's error during an outage.
const OutageText = "503 the provider is down"

// Provider is the system outside the cluster that payouts call. All nodes of a test share one. It also keeps
// the records for the audit of the payouts.
type Provider struct {
	t    testing.TB
	down atomic.Bool

	mu       sync.Mutex
	started  []string       // the payouts whose start was acknowledged
	reported map[string]int // by payout, the last step that the projection has reported
	lastJob  time.Time
}

// NewProvider returns a working provider, which reports violations to t.
func NewProvider(t testing.TB) *Provider { return &Provider{t: t, reported: map[string]int{}} }

// SetDown begins or ends an outage.
func (p *Provider) SetDown(down bool) { p.down.Store(down) }

func (p *Provider) call() error {
	if p.down.Load() {
		return errors.New(OutageText)
	}
	return nil
}

// report accepts repeated steps, since a projection delivers at least once.
func (p *Provider) report(id string, step int) error {
	if err := p.call(); err != nil {
		return err
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if step > p.reported[id]+1 {
		p.t.Errorf("step %d of payout %s is reported after step %d", step, id, p.reported[id])
	}
	p.reported[id] = max(p.reported[id], step)
	return nil
}

func (p *Provider) fetchRates(planned time.Time) error {
	if err := p.call(); err != nil {
		return err
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.lastJob = planned
	return nil
}

// LastJob returns the planned time of the job's last successful run.
func (p *Provider) LastJob() time.Time {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.lastJob
}

// Start starts a payout, whose ID must be new.
func (p *Provider) Start(ctx context.Context, via entity.Caller, payout Payout) error {
	if err := startPayout.Call(ctx, via, payout.ID, payout); err != nil {
		return err
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.started = append(p.started, payout.ID)
	return nil
}

// Unfinished returns the payouts that have steps left.
func (p *Provider) Unfinished(via entity.Caller) (left []Payout) {
	p.t.Helper()
	for _, payout := range p.list(via) {
		if payout.Done < len(payout.Steps) {
			left = append(left, payout)
		}
	}
	return left
}

// Settled returns an error unless each step of each payout has finished exactly once, and was reported.
func (p *Provider) Settled(via entity.Caller) error {
	p.t.Helper()
	stored := p.list(via)
	p.mu.Lock()
	defer p.mu.Unlock()
	var errs []error
	for _, id := range p.started {
		if stored[id].ID != id {
			errs = append(errs, fmt.Errorf("payout %s is lost", id))
		}
	}
	for id, payout := range stored {
		if payout.Done != len(payout.Steps) || p.reported[id] != payout.Done {
			errs = append(errs, fmt.Errorf("payout %s has finished %d and reported %d of the steps %v", id, payout.Done, p.reported[id], payout.Steps))
		}
	}
	return errors.Join(errs...)
}

func (p *Provider) list(via entity.Caller) map[string]Payout {
	p.t.Helper()
	stored := map[string]Payout{}
	for e, err := range payouts.List(p.t.Context(), via) {
		if err != nil {
			p.t.Fatalf("list the payouts: %v", err)
		}
		stored[e.ID] = *e.State
	}
	return stored
}

// Parked returns the parked sends and outcomes. It fails the test if an outage is not the cause of each.
func (p *Provider) Parked(via entity.Caller) (all []entity.ParkedSend) {
	p.t.Helper()
	for parked, err := range entity.Parked(p.t.Context(), via) {
		if err != nil {
			p.t.Fatalf("list the parked sends: %v", err)
		}
		if !strings.Contains(parked.Error, OutageText) {
			p.t.Fatalf("method %s of %s %s is parked: %s", parked.Method, parked.Kind, parked.ID, parked.Error)
		}
		all = append(all, parked)
	}
	return all
}

// RetryParked does what an operator does after an outage.
func (p *Provider) RetryParked(via entity.Caller) {
	p.t.Helper()
	for _, parked := range p.Parked(via) {
		if err := parked.Retry(p.t.Context(), via); err != nil {
			p.t.Fatalf("retry method %s of payout %s: %v", parked.Method, parked.ID, err)
		}
	}
}
