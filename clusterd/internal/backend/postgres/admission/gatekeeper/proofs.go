package gatekeeper

import (
	"context"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/internal/backend/postgres/admission"
	"github.com/pando-go/pando/clusterd/internal/membership/core"
)

const (
	maxSteps     = 1024
	queryTimeout = 4 * time.Second
)

// step is a message of a proof that this node has to act on.
type step struct {
	peer  admission.Peer
	proof admission.Proof
}

func (g *Gatekeeper) beginProof(p admission.Peer) {
	if g.peers.proofDue(p.Process) {
		g.peers.noteProof(p.Process)
		g.enqueue(step{p, admission.Proof{Step: admission.Begin}})
	}
}

// enqueue passes a step from the node's goroutine to the worker, which it starts if necessary.
func (g *Gatekeeper) enqueue(s step) {
	if g.cancel == nil {
		var ctx context.Context
		ctx, g.cancel = context.WithCancel(context.Background())
		g.worker.Go(func() { g.work(ctx) })
	}
	select {
	case g.queue <- s:
	default:
	}
}

func (g *Gatekeeper) work(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case first := <-g.queue:
			steps := []step{first}
			for range len(g.queue) {
				steps = append(steps, <-g.queue)
			}
			g.advance(ctx, steps)
		}
	}
}

// advance acts on steps, with one transaction for all of them.
func (g *Gatekeeper) advance(ctx context.Context, steps []step) {
	var open []step
	var receipts []int64
	for _, s := range steps {
		if s.proof.Ended() {
			g.conclude(ctx, s.peer, s.proof.Step)
		} else {
			open, receipts = append(open, s), append(receipts, s.proof.Receipt)
		}
	}
	if len(open) == 0 {
		return
	}
	limited, cancel := context.WithTimeout(ctx, queryTimeout)
	defer cancel()
	written, found, err := g.cfg.DB.ExchangeReceipts(limited, receipts)
	if ctx.Err() != nil {
		return
	}
	if err != nil {
		g.cfg.Log.Warn("database operation failed", "operation", "compare databases", "error", err)
	}
	for _, s := range open {
		reply := admission.Proof{Step: admission.Unavailable}
		if err == nil {
			reply = s.proof.Reply(slices.Contains(found, s.proof.Receipt), written)
		}
		g.post(s.peer.Node, message{Proof: &reply})
		if reply.Ended() {
			g.conclude(ctx, s.peer, reply.Step)
		}
	}
}

func (g *Gatekeeper) conclude(ctx context.Context, peer admission.Peer, result admission.Step) {
	held := g.peers.conclude(peer.Process, result == admission.Shared)
	switch result {
	case admission.Shared:
		for _, p := range held {
			_ = g.command(ctx, "deliver a join message", p) // fails if it was for an earlier incarnation
		}
		g.node.ServiceHandle().Poke(serviceName)
	case admission.Separate:
		g.cfg.Log.Warn("peer uses another database or schema", "peer", peer.Address,
			"remedy", "compare the URL and schema of both nodes; this is expected on a logical subscriber")
		g.refuse(ctx, peer, peer.Address+" uses another database or schema than this node; one may be a copy or a subscriber of the other, "+
			"so check the URL and the schema of both")
	case admission.Unavailable:
		g.refuse(ctx, peer, "this node or "+peer.Address+" cannot reach its database, so they cannot confirm that they share one")
	}
}

// refuse records why this node may be waiting. The join protocol treats that like a refused connection.
func (g *Gatekeeper) refuse(ctx context.Context, peer admission.Peer, reason string) {
	g.refusal.Store(&reason)
	if g.node.View().ClusterID == "" {
		_ = g.command(ctx, "report a refusal", core.SendFailed{To: peer.Node, Refused: reason}) // the next proof repeats it
	}
}
