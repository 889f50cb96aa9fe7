package actor

import (
	"slices"
	"strings"
	"sync"

	pa "github.com/asynkron/protoactor-go/actor"
)

// request is the pooled envelope between cells. The receiving cell copies it and returns it to
// the pool, so an ask does not allocate. It never reaches other code, which might keep it.
type request struct {
	msg  any
	from replyTarget
}

type requestPool struct{ pool sync.Pool }

func (r *requestPool) get(msg any, from replyTarget) *request {
	q, ok := r.pool.Get().(*request)
	if !ok {
		q = new(request)
	}
	q.msg, q.from = msg, from
	return q
}

func (r *requestPool) put(q *request) {
	*q = request{}
	r.pool.Put(q)
}

// sendAs passes a message on whose answer goes to from. to is pid's cell, if known.
func (s *System) sendAs(to *core, pid *pa.PID, msg any, from replyTarget) {
	if to == nil || to.dead.Load() {
		if pid == nil && to != nil {
			pid = to.self()
		}
		to = s.coreOf(pid)
	}
	switch {
	case to == nil:
		s.send(pid, wrapEnvelope(msg, from.pid(), nil))
	case from.isEmpty():
		(*process)(to).SendUserMessage(pid, msg)
	case !to.hasDefaultMailbox() || isBatch(msg): // the mailbox may look into it, or takes it apart
		(*process)(to).SendUserMessage(pid, wrapEnvelope(msg, from.pid(), nil))
	default:
		(*process)(to).SendUserMessage(pid, s.requests.get(msg, from))
	}
}

// forwardCurrent sends the current message on, with its headers.
func (c *core) forwardCurrent(to *core, pid *pa.PID, from replyTarget) {
	if c.env == nil || len(c.env.Header) == 0 {
		c.sys.sendAs(to, pid, c.msg, from)
		return
	}
	if pid == nil {
		pid = to.self()
	}
	c.sys.send(pid, wrapEnvelope(c.msg, from.pid(), c.env.Header))
}

// trackForward makes an ask that is forwarded to another node fail when that node is removed. A
// nil to stands for a local cell.
func (s *System) trackForward(from *replyTarget, to *pa.PID) {
	if to != nil && !s.isLocal(to) {
		s.forgetDeferred(from.asker)
		if to.Address != EntityAddress || !isForeignAsker(from.asker) { // else its router does, unless it runs here
			s.ServiceHandle().SetAskTarget(from.pid(), to)
		}
	}
}

// multiNodeAddress is the address of a PID that stands for all the nodes that have an ask. Its id
// lists them, as ADDRESS or ADDRESS#UID, separated by spaces.
const multiNodeAddress = "$nodes"

// trackBroadcast makes an ask whose routees are all remote fail when the last of their nodes is
// removed.
//
// It is no method, because every importer of System would then compile a Ref.
func trackBroadcast(s *System, from replyTarget, to []*routee) {
	if from.isEmpty() {
		return
	}
	var nodes []string
	for _, r := range to {
		pid := r.ref.PID()
		if s.isLocal(pid) || pid.Address == EntityAddress {
			return
		}
		bare, _, _ := CutUID(pid.Id)
		nodes = append(nodes, pid.Address+pid.Id[len(bare):])
	}
	slices.Sort(nodes)
	s.forgetDeferred(from.asker)
	s.ServiceHandle().SetAskTarget(from.pid(), pa.NewPID(multiNodeAddress, strings.Join(slices.Compact(nodes), " ")))
}

func isBatch(msg any) bool {
	_, ok := msg.(pa.MessageBatch)
	return ok
}

// toProtoactorMessage replaces a pooled request by protoactor's envelope.
func toProtoactorMessage(msg any) any {
	if q, ok := msg.(*request); ok {
		return wrapEnvelope(q.msg, q.from.pid(), nil)
	}
	return msg
}

// unwrapEnvelope takes a message out of whatever envelope it is in.
func unwrapEnvelope(msg any) (bare any, from replyTarget) {
	switch m := msg.(type) {
	case *request:
		return m.msg, m.from
	case *pa.MessageEnvelope:
		return m.Message, replyTarget{asker: m.Sender}
	}
	return msg, replyTarget{}
}
