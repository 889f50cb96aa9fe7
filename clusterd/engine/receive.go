package engine

import (
	"cmp"

	"github.com/pando-go/pando/clusterd/engine/internal/peers"
	"github.com/pando-go/pando/clusterd/engine/member"
	"github.com/pando-go/pando/clusterd/engine/message"
)

// take dispatches an input.
func (e *Engine) take(in Input) error {
	switch in := in.(type) {
	case *Message:
		return e.receive(in)
	case Found:
		return e.form(in)
	case Expect:
		return e.await(in)
	case Describe:
		return e.describe(in)
	case Granted:
		e.granted(in)
	case Denied:
		e.denied(in)
	case SendFailed:
		e.sendFailed(in)
	case nil:
		return malformed("no input")
	default:
		if e.id.IsZero() {
			return ErrNotMember
		}
		return e.command(in)
	}
	return nil
}

// command dispatches what only a member can do.
func (e *Engine) command(in Input) error {
	switch in := in.(type) {
	case Admit:
		return e.admit(in)
	case Replace:
		return e.replace(in)
	case Hail:
		return e.contact(in)
	case Abandon:
		e.finish("cluster lost")
	case Leave:
		e.leave()
	case Drained:
		return e.drained()
	case Down:
		return e.down(in)
	case Shutdown:
		e.shutdown()
	case Finalize:
		return e.finalize()
	case Recover:
		return e.recover()
	case Succeed:
		return e.succeed(in)
	default:
		return malformed("input of type %T", in)
	}
	return nil
}

func (e *Engine) receive(m *Message) error {
	if m == nil {
		return malformed("empty message")
	}
	if err := cmp.Or(m.From.Validate(), message.Check(m.Body)); err != nil {
		return faulty(err)
	}
	if m.To != e.self || m.From == e.self {
		return ErrNotForMe
	}
	if w, ok := m.Body.(*Welcome); ok {
		return e.onWelcome(m.From, m.Identity, w)
	}
	if p, ok := m.Body.(*Page); ok && m.Identity != e.id {
		return e.onPage(m.From, m.Identity, p)
	}
	if e.id.IsZero() {
		return ErrNotMember
	}
	if r, ok := m.Body.(*Recovered); ok {
		return e.onRecovered(m.From, m.Identity, r)
	}
	if m.Identity != e.id {
		if e.fetches(m.From, m.Identity) {
			return nil
		}
		return ErrForeign
	}
	if g, ok := m.Body.(*Gone); ok {
		e.end(g.Cause)
		return nil
	}
	p := e.peers.Find(m.From)
	if p == nil { // whoever is in the peer table was not removed
		if _, ok := m.Body.(*Ended); ok {
			e.stale.markIf(e.consensus.Ended(m.From), staleLead)
			return nil
		}
		if t := e.roster().Tombstone(m.From); t.UID != 0 {
			e.send(m.From, &Gone{View: t.View, Cause: t.Cause})
			return nil
		}
	}
	return e.handle(m.From, p, m.Body)
}

// handle dispatches the body of a message from a node that was not removed, and
// of which p is remembered; nil for a stranger.
func (e *Engine) handle(from member.Node, p *peers.Peer, b Body) error {
	switch b := b.(type) {
	case *Heartbeat:
		e.onHeartbeat(from, p, b)
	case *Digest:
		e.gossiper.OnDigest(from, b, e.compareViews(from, b.View, b.Active))
	case *Aside:
		return e.onAside(from, b)
	case *Request:
		e.gossiper.OnRequest(from, b)
	case *Page:
		return e.onPage(from, e.id, b)
	case *Delta:
		return e.onDelta(from, b)
	case *Ended: // not removed, as far as is known here
	case *PingRequest:
		return e.onPingRequest(from, b)
	case *PingAck:
		return e.onPingAck(from, b)
	default:
		again, err := e.consensus.Receive(from, b)
		e.stale.markIf(again, staleLead)
		if err != nil {
			return faulty(err)
		}
	}
	return nil
}

// known reports whether n is in a view here or joining here.
func (e *Engine) known(n member.Node) bool {
	if e.views.Decided.Find(n) != nil || e.views.Acked.Find(n) != nil {
		return true
	}
	r := e.roster().Of(n)
	return r != nil && r.Live()
}

func (e *Engine) sendFailed(f SendFailed) {
	if p := e.peers.Find(f.To); p != nil {
		e.gossiper.SendFailed(f.To, &p.Progress)
		e.consensus.Lost(f.To)
	}
}
