package clusterbackup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/pando-go/pando/clusterd"
)

// roster records which members take part in a backup, and with what data.
type roster struct {
	Plan
	durable bool     // some member hosts durable shards, even if it is absent
	hosts   []string // the hosts that take part
	shards  int
}

// enlist opens a session on every member that has data.
func (j *job) enlist(ctx context.Context) (roster, error) {
	view := j.agent.node.View()
	if self := j.agent.node.Self().Address; !isMember(view, self) {
		return roster{}, fmt.Errorf("%w: %s is not a member", ErrUnavailable, self)
	}
	inventories, errs := make([]inventory, len(view.Members)), make([]error, len(view.Members))
	var opening sync.WaitGroup
	for i, m := range view.Members {
		if !m.Reachable {
			errs[i] = errors.New("it is unreachable")
			continue
		}
		opening.Go(func() {
			// A canceled job must still learn of the session, in order to close it.
			req := request{Op: opOpen, ChunkSize: j.agent.chunkSize()}
			inventories[i], errs[i] = decodeValue[inventory](j.ask(context.WithoutCancel(ctx), m.Address, req, openTimeout))
		})
	}
	opening.Wait()

	r, failure := roster{Cluster: view.ClusterID, Time: time.Now()}, ctx.Err()
	for i, m := range view.Members {
		if inventories[i].hasData() && !j.opened[m.Address] {
			j.opened[m.Address] = true
			j.tasks.Go(func() { j.holdSession(ctx, m.Address) })
		}
		failure = cmp.Or(failure, r.add(m, inventories[i], errs[i]))
	}
	return r, cmp.Or(failure, r.checkNotEmpty())
}

// add records a member's inventory, or the error of asking for it.
func (r *roster) add(m clusterd.Member, inv inventory, err error) error {
	for _, p := range m.Info.Meta {
		switch p.Key {
		case durableKey:
			r.durable = true
		case ringKey:
			r.Ring = true
		case externalKey:
			r.External = p.Value
		}
	}
	switch {
	case err != nil:
		r.Absent = append(r.Absent, Absence{m.Address, err.Error(), err == errNoAgent})
	case inv.Denied && inv.hasData():
		return fmt.Errorf("%s rejected the token: all nodes that store data need the same admin token", m.Address)
	case inv.Shards > 0:
		r.durable, r.shards, r.hosts = true, inv.Shards, append(r.hosts, m.Address)
	}
	r.Replicated = r.Replicated || inv.Replicated
	for _, name := range inv.Stores {
		r.Stores = append(r.Stores, Part{m.Address, name})
	}
	return nil
}

func (r *roster) checkNotEmpty() error {
	switch {
	case r.durable && len(r.hosts) == 0:
		return r.unavailable(errors.New("no host of stored entities takes part"))
	case r.durable || len(r.Stores) > 0:
		return nil
	case r.External != "":
		return fmt.Errorf("there is nothing to back up: the entities are in %s, which has its own backup tools%s", r.External, r.absences())
	}
	return fmt.Errorf("there is nothing to back up: no node hosts stored entities or has registered a store%s", r.absences())
}

func (r *roster) unavailable(cause error) error {
	return fmt.Errorf("%w: %w%s", ErrUnavailable, cause, r.absences())
}

// absences describes the first few absent members, as a suffix for an error.
func (r *roster) absences() (text string) {
	for _, a := range r.Absent[:min(len(r.Absent), 3)] {
		text += fmt.Sprintf("; %s is left out because %s", a.Node, a.Reason)
	}
	return text
}
