// Package background is the common part of services that run on their own goroutine, such as the
// ring and replicated data. Their messages travel like those of actors, so they never delay a
// heartbeat.
//
// The embedding service owns the goroutine's state. The node calls the methods of
// [clusterd.Attached].
package background

import (
	"context"
	"errors"
	"iter"
	"log/slog"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/actor/proclimit"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/primitives/inbox"
	"github.com/pando-go/pando/seedjoin/member"
)

// Service is embedded by such a service.
type Service struct {
	Node  *clusterd.Node
	Log   *slog.Logger
	Inbox *inbox.Inbox
	Quit  chan struct{} // closed when the node ends
	Ended chan struct{} // closed when the goroutine has ended

	name    string
	created time.Time
	started bool // owned by the node's goroutine
}

// New returns a service that other nodes address by name.
func New(n *clusterd.Node, name string) Service {
	return Service{
		Node: n, Log: proclimit.Logger(n.System().Log()), Inbox: inbox.New(), Quit: make(chan struct{}), Ended: make(chan struct{}),
		name: name, created: time.Now(),
	}
}

// Attach attaches the embedding service to its node, and publishes value in the member's Meta.
// Incoming messages are decoded into the result of newMessage and put into the inbox.
func (s *Service) Attach(of clusterd.Attached, value string, newMessage func() proto.Message) error {
	s.Node.System().ServiceHandle().HandlePrefix(ID(s.name), inbox.Repeated{Func: func(_ *pa.PID, msg any) {
		_, m, _ := pa.UnwrapEnvelope(msg)
		if b, ok := m.([]byte); ok {
			if in := newMessage(); proto.Unmarshal(b, in) == nil {
				s.Inbox.Put(in, len(b))
			}
		}
	}})
	return errors.Join(s.Node.ServiceHandle().PublishMeta(s.name, value), s.Node.ServiceHandle().Attach(s.name, of))
}

// ID returns the ID under which the named service receives its messages.
func ID(name string) string { return "$" + name + "/service" }

// Members yields the members of a view that have the service, each with its published value.
func (s *Service) Members(v clusterd.ViewActive) iter.Seq2[clusterd.Member, string] {
	return func(yield func(clusterd.Member, string) bool) {
		for _, m := range v.Members {
			for _, p := range m.Info.Meta {
				if p.Key == s.name && !yield(m, p.Value) {
					return
				}
			}
		}
	}
}

// Now returns a time that follows the monotonic clock, even if the wall clock is set.
func (s *Service) Now() time.Time { return s.created.Add(time.Since(s.created)) }

// Run starts the goroutine, or returns false if it was started before. The goroutine calls turn
// when the inbox has items or the last wait is over. It ends with the node, or when turn returns
// false.
func (s *Service) Run(turn func() (wait time.Duration, goOn bool)) bool {
	if s.started {
		return false
	}
	s.started = true
	go s.loop(turn)
	return true
}

// loop is the goroutine's body.
func (s *Service) loop(turn func() (wait time.Duration, goOn bool)) {
	var timer inbox.Timer
	for due := timer.After(0); s.next(due); {
		wait, goOn := turn()
		if !goOn {
			break
		}
		due = timer.After(wait)
	}
	close(s.Ended)
}

// next waits for something to do, and returns false when the node ends.
func (s *Service) next(due <-chan time.Time) bool {
	select {
	case <-s.Quit:
		return false
	case <-s.Inbox.Ready():
	case <-due:
	}
	return true
}

// Send sends a message to the same service of another node.
func (s *Service) Send(address string, m proto.Message) {
	b, err := proto.Marshal(m)
	if err != nil {
		s.Log.Error("cannot encode service message", "service", s.name, "to", address, "error", err,
			"remedy", "this is a bug in Pando; please report it")
		return
	}
	s.Node.System().Proto().Root.Send(&pa.PID{Address: address, Id: ID(s.name)}, b)
}

// End tells the goroutine to end, and reports whether it was never started.
func (s *Service) End() bool {
	close(s.Quit)
	return s.Run(func() (time.Duration, bool) { return 0, false })
}

// Receive does nothing: the service uses no control messages.
func (s *Service) Receive(member.Node, []byte) {}

// SendFailed does nothing, like Receive.
func (s *Service) SendFailed(member.Node, []byte, error) {}

// Fenced does nothing: code that needs the lease checks it itself.
func (s *Service) Fenced(bool) {}

// Tick does nothing and requests no further call.
func (s *Service) Tick(time.Time) time.Time { return time.Time{} }

// Removed does nothing: the next view has the node's new incarnation.
func (s *Service) Removed(context.Context) error { return nil }
