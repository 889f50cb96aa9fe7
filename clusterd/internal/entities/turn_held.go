package entities

import (
	"cmp"
	"context"
	"crypto/sha256"

	pa "github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/entities/caller"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/heldread"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

const (
	defaultMaxHeldReads = 100_000
	// heldReadUnit is the size of request and identity for which a held read counts once more.
	heldReadUnit = 4 << 10
	// evaluationTimeout ends an evaluation for which no caller waits any longer.
	evaluationTimeout = 2 * heldread.MaxHold
)

// heldReads connects the held reads of one run to their callers and to the entities. The reads bypass the
// shard actor, which sees only their evaluations, as ordinary queries. It is safe for concurrent use.
type heldReads struct {
	heldread.Table
	run *run
}

// take holds or refuses a message if it is a valid held read, and reports whether it was. The executor
// treats any other held read as an ordinary query. h may be nil.
func (h *heldReads) take(m *call) bool {
	attempt, _ := m.msg.(*durablepb.Call)
	hold := attempt.GetExtension().GetHold()
	if h == nil || hold == nil || m.from == nil || !attempt.Query || !wellFormed(attempt) || !h.run.state.InEpoch(attempt.Epoch) {
		return false
	}
	rt, from, cost := h.run.rt, m.from, int64(1+proto.Size(attempt)/heldReadUnit)
	limit, reserve := int64(cmp.Or(rt.host.MaxHeldReads, defaultMaxHeldReads)), int64(0)
	if len(hold.Digest) == 0 { // any result is new to this read, so it does not wait for a change
		reserve = limit/8 + 1
	}
	if rt.host.heldReads.Add(cost)-cost-reserve >= limit {
		rt.host.heldReads.Add(-cost)
		rt.log.Warn("too many live reads of entities", "limit", limit,
			"remedy", "further readers poll; raise entity.Config.MaxHeldReads, or add nodes")
		rt.host.refused.Add(1)
		rt.answer(from, &durablepb.Reply{Outcome: heldReadsFull})
		return true
	}
	h.Hold(h.queryOf(m, attempt), heldread.Read{Version: hold.Version, Digest: hold.Digest, Reserved: hold.Reserved, Reply: func(reply *durablepb.Reply) {
		rt.host.heldReads.Add(-cost)
		h.reply(from, limitResult(reply, hold.MaxBytes))
	}})
	return true
}

var (
	heldReadsFull  = &durablepb.Outcome{Status: durablepb.Outcome_REFUSED, Code: typed.HeldReadsFullCode, Text: "too many live reads are waiting on the entity's node"}
	resultWithheld = typed.Refused("the result is larger than the reader has allowed")
)

// limitResult replaces a result with its size if that exceeds a limit other than 0.
func limitResult(reply *durablepb.Reply, limit uint32) *durablepb.Reply {
	if size := uint32(len(reply.Outcome.Result)); limit > 0 && size > limit {
		return &durablepb.Reply{Outcome: resultWithheld, ResultBytes: size}
	}
	return reply
}

// sendQueue is package remote's process for the actors of another node.
type sendQueue interface {
	actor.Sender
	NearlyFull() bool
}

// reply refuses a read instead of filling the send queue to its caller's node, because one change can
// answer thousands of reads. Results go through SendWait, whose quota is not that of calls and replication.
func (h *heldReads) reply(to *pa.PID, reply *durablepb.Reply) {
	rt := h.run.rt
	process, _ := rt.sys.Proto().ProcessRegistry.Get(to)
	queue, isRemote := process.(sendQueue)
	if !isRemote || len(reply.Outcome.Result) == 0 {
		rt.answer(to, reply)
		return
	}
	noWait, cancel := context.WithCancel(context.Background())
	cancel()
	if queue.NearlyFull() || queue.SendWait(noWait, to, reply) != nil {
		rt.answer(to, &durablepb.Reply{Outcome: typed.Refused("the result does not fit into the send queue to the reader")})
	}
}

func (h *heldReads) queryOf(m *call, attempt *durablepb.Call) heldread.Query {
	rt, key := h.run.rt, m.key()
	r := caller.Request{Kind: key.Kind, ID: key.ID, Method: attempt.MethodName(), Data: attempt.Request, OptionalFields: attempt.OptionalFields, Query: true}
	if method := rt.host.kind(key.Kind).Methods[r.Method]; method == nil || method.SeesIdentity {
		r.Identity = attempt.Identity() // otherwise it cannot affect the outcome, and all callers share one
	} else if r.Method == typed.EventsQuery && attempt.Identity() != nil {
		r.Identity = new(durablepb.Identity) // see typed.Turn.HiddenUpTo
	}
	inputs, _ := proto.MarshalOptions{Deterministic: true}.Marshal(&durablepb.Call{ // the attempt has valid text
		Request: r.Data, OptionalFields: r.OptionalFields, Extension: &durablepb.Extension{Method: r.Method, Identity: r.Identity},
	})
	return heldread.Query{Entity: key, Key: sha256.Sum256(inputs), Evaluate: func() *durablepb.Outcome {
		ctx, cancel := context.WithTimeout(h.run.ctx, evaluationTimeout)
		defer cancel()
		return rt.caller.Call(ctx, r)
	}}
}
