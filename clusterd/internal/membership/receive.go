package membership

import (
	"cmp"

	"github.com/pando-go/pando/clusterd/internal/membership/internal/peers"
	"github.com/pando-go/pando/clusterd/internal/membership/message"
	"github.com/pando-go/pando/seedjoin/member"
)

// dispatch passes an input to its handler.
func (e *Engine) dispatch(in Input) error {
	switch in := in.(type) {
	case *Message:
		return e.receive(in)
	case Bootstrap:
		return e.formCluster(in)
	case Expect:
		return e.expectWelcome(in)
	case Describe:
		return e.describe(in)
	case Granted:
		e.onGranted(in)
	case Denied:
		e.onDenied(in)
	case SendFailed:
		e.onSendFailed(in)
	case nil:
		return malformed("no input")
	default:
		if e.id.IsZero() {
			return ErrNotMember
		}
		return e.dispatchCommand(in)
	}
	return nil
}

// dispatchCommand handles the commands that only a member accepts.
func (e *Engine) dispatchCommand(in Input) error {
	switch in := in.(type) {
	case Admit:
		return e.admit(in)
	case Replace:
		return e.replace(in)
	case SyncWith:
		return e.syncWith(in)
	case Abandon:
		e.markRemoved("cluster lost")
	case Leave:
		e.leave()
	case Drained:
		return e.markDrained()
	case Down:
		return e.down(in)
	case Shutdown:
		e.requestShutdown()
	case Finalize:
		e.finalize(in.Version)
		return nil
	case Recover:
		return e.recover()
	case RecoverWithout:
		return e.completeSuccession(in)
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
		return wrapMalformed(err)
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
		if e.redirectJoiner(m.From, m.Identity) {
			return nil
		}
		return ErrForeign
	}
	if g, ok := m.Body.(*Gone); ok {
		e.terminate(g.Cause)
		return nil
	}
	p := e.peers.Find(m.From)
	if p == nil { // whoever is in the peer table was not removed
		if _, ok := m.Body.(*Ended); ok {
			e.stale.markIf(e.consensus.Ended(m.From), staleLeaderActions)
			return nil
		}
		if t := e.roster().Tombstone(m.From); t.UID != 0 {
			e.send(m.From, &Gone{View: t.View, Cause: t.Cause})
			return nil
		}
	}
	return e.dispatchMessage(m.From, p, m.Body)
}

// dispatchMessage handles a message from a node that was not removed. p is nil if the sender is
// unknown.
func (e *Engine) dispatchMessage(from member.Node, p *peers.Peer, b Body) error {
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
		e.stale.markIf(again, staleLeaderActions)
		if err != nil {
			return wrapMalformed(err)
		}
	}
	return nil
}

// isMemberOrJoiner reports whether n is in a view here or joining here.
func (e *Engine) isMemberOrJoiner(n member.Node) bool {
	if e.views.Decided.Find(n) != nil || e.views.Acked.Find(n) != nil {
		return true
	}
	r := e.roster().Record(n)
	return r != nil && r.Live()
}

func (e *Engine) onSendFailed(f SendFailed) {
	if p := e.peers.Find(f.To); p != nil {
		e.gossiper.SendFailed(f.To, &p.Progress)
		e.consensus.ReportUnreachable(f.To)
	}
}
