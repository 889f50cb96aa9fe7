package actor

import (
	"slices"
	"strings"
	"sync"

	pa "github.com/asynkron/protoactor-go/actor"
)

// request is the envelope among cells: a message and who waits for an answer. The
// cell that takes it out of its mailbox copies it and gives it back, so a question
// costs no memory. It never reaches anybody else, who might keep it.
type request struct {
	msg  any
	from question
}

type requests struct{ pool sync.Pool }

func (r *requests) get(msg any, from question) *request {
	q, ok := r.pool.Get().(*request)
	if !ok {
		q = new(request)
	}
	q.msg, q.from = msg, from
	return q
}

func (r *requests) put(q *request) {
	*q = request{}
	r.pool.Put(q)
}

// sendAs passes a message on whose answer goes to from. to is pid's cell, if known.
func (s *System) sendAs(to *core, pid *pa.PID, msg any, from question) {
	if to == nil || to.dead.Load() {
		if pid == nil && to != nil {
			pid = to.self()
		}
		to = s.coreOf(pid)
	}
	switch {
	case to == nil:
		s.send(pid, seal(msg, from.pid(), nil))
	case from.nobody():
		(*process)(to).SendUserMessage(pid, msg)
	case !to.ours() || isBatch(msg): // the mailbox may look into it, or takes it apart
		(*process)(to).SendUserMessage(pid, seal(msg, from.pid(), nil))
	default:
		(*process)(to).SendUserMessage(pid, s.requests.get(msg, from))
	}
}

// pass sends the message in hand on, with its headers.
func (c *core) pass(to *core, pid *pa.PID, from question) {
	if c.env == nil || len(c.env.Header) == 0 {
		c.sys.sendAs(to, pid, c.msg, from)
		return
	}
	if pid == nil {
		pid = to.self()
	}
	c.sys.send(pid, seal(c.msg, from.pid(), c.env.Header))
}

// follow lets a question that is passed on to another node end when that is removed. A nil
// pid is that of a cell.
func (s *System) follow(from *question, to *pa.PID) {
	if to != nil && !s.isLocal(to) {
		s.Passed(from.pid(), to)
	}
}

// severalNodes is the address of a PID that stands for all the nodes that have a question. Its
// id lists them, as ADDRESS or ADDRESS#UID, with spaces between.
const severalNodes = "$nodes"

// followAll lets a question that is passed on to other nodes only end when the last is removed.
func (s *System) followAll(from question, to []*routee) {
	if from.nobody() {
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
	s.Passed(from.pid(), pa.NewPID(severalNodes, strings.Join(slices.Compact(nodes), " ")))
}

// strike takes a node off the list of a question that several have. It is true if none is left.
func (c *call) strike(node *pa.PID) bool {
	left := slices.DeleteFunc(strings.Split(c.to.Id, " "), func(n string) bool { return n == node.Address || n == node.Address+node.Id })
	c.to = pa.NewPID(severalNodes, strings.Join(left, " "))
	return len(left) == 0
}

func isBatch(msg any) bool {
	_, ok := msg.(pa.MessageBatch)
	return ok
}

// plainMessage is a message in a form that anybody understands.
func plainMessage(msg any) any {
	if q, ok := msg.(*request); ok {
		return seal(q.msg, q.from.pid(), nil)
	}
	return msg
}

// open takes a message out of whatever envelope it is in.
func open(msg any) (bare any, from question) {
	switch m := msg.(type) {
	case *request:
		return m.msg, m.from
	case *pa.MessageEnvelope:
		return m.Message, question{asker: m.Sender}
	}
	return msg, question{}
}
