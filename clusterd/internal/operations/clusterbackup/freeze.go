package clusterbackup

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/internal/operations/clusterbackup/cut"
)

type hostReply struct {
	host string
	cutReply
}

// freeze makes one attempt at a cut, and adds the hosts' shares to the plan.
func (j *job) freeze(ctx context.Context, r *roster) error {
	j.attempt = rand.Uint64() | 1
	limit := cut.PauseLimit(j.agent.node.Timing().LeaseFor)
	c := cut.NewCoordinator(time.Now(), cut.Config{Attempt: j.attempt, Hosts: r.hosts, Shards: r.shards, Limit: limit})
	replies := make(chan hostReply, 3*len(r.hosts)) // a host gets at most three requests, so no sender blocks
	var shares []hostReply
	for {
		rd := c.Ready()
		for _, req := range rd.Requests {
			j.tasks.Go(func() { replies <- j.askCut(ctx, req) })
		}
		if rd.Err != nil {
			return r.unavailable(rd.Err)
		}
		if rd.Done {
			return r.addShares(shares)
		}
		select {
		case reply := <-replies:
			c.Step(time.Now(), reply.host, reply.Reply)
			if reply.Frozen != nil {
				shares = append(shares, reply)
			}
		case <-time.After(time.Until(rd.Wake)):
			c.Tick(time.Now())
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

func (j *job) askCut(ctx context.Context, req cut.Request) hostReply {
	reply, err := decodeValue[cutReply](j.ask(ctx, req.To, request{Op: opCut, Cut: req}, requestTimeout))
	if err != nil {
		reply = cutReply{Attempt: req.Attempt, Round: req.Round, Refusal: err.Error()}
	}
	return hostReply{req.To, reply}
}

func (r *roster) addShares(shares []hostReply) error {
	// Every share records a protocol version under the same key, so the highest must come last.
	slices.SortFunc(shares, func(a, b hostReply) int {
		return cmp.Or(cmp.Compare(a.Frozen.Protocol, b.Frozen.Protocol), cmp.Compare(a.host, b.host))
	})
	r.Time = time.Now()
	for _, s := range shares {
		if s.Frozen.Store != shares[0].Frozen.Store {
			return r.unavailable(fmt.Errorf("%s and %s have the data of different clusters", shares[0].host, s.host))
		}
		r.Shares, r.Pause = append(r.Shares, Part{Node: s.host}), max(r.Pause, s.Frozen.Paused)
	}
	return nil
}
