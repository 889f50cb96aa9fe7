package remote

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"
	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/testing/protocmp"
	"google.golang.org/protobuf/types/known/durationpb"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/remote/internal/endpoint"
	"github.com/pando-go/pando/remote/internal/wire"
)

func TestMessagesArriveWithSender(t *testing.T) {
	bubble(t, func(c *cluster) {
		a, b := c.start("a:1", 1), c.start("b:1", 2)
		a.proto.Root.Send(b.pid("box/1"), &pa.MessageEnvelope{Message: "text", Sender: a.pid("me")})
		a.proto.Root.Send(b.pid("box/1"), &pa.MessageEnvelope{Message: []byte("bytes"), Sender: &pa.PID{Address: "c:1", Id: "third"}})
		a.tell(b.pid("box/2"), wrapperspb.String("proto"), &pa.PoisonPill{})
		synctest.Wait()
		slices.SortStableFunc(b.mail, func(a, b mail) int { return strings.Compare(a.id, b.id) }) // lanes overtake each other
		want := []mail{
			{"box/1", &pa.PID{Address: "a:1", Id: "me"}, "text"},
			{"box/1", &pa.PID{Address: "c:1", Id: "third"}, []byte("bytes")},
			{"box/2", nil, wrapperspb.String("proto")},
			{"box/2", nil, &pa.PoisonPill{}},
		}
		if d := cmp.Diff(b.mails(), want, cmp.AllowUnexported(mail{}), protocmp.Transform()); d != "" {
			t.Errorf("got (-), want (+):\n%s", d)
		}
	})
}

func TestSenderIsKeptPerConnection(t *testing.T) {
	bubble(t, func(c *cluster) {
		a, b := c.start("a:1", 1), c.start("b:1", 2)
		for range 3 { // the first is written out, for it might be the only one
			a.proto.Root.Send(b.pid("box/1"), &pa.MessageEnvelope{Message: "m", Sender: a.pid("me")})
		}
		a.proto.Root.Send(b.pid("box/1"), &pa.MessageEnvelope{Message: "m", Sender: a.pid("$ask/1")})
		synctest.Wait()
		got := b.mails()
		if len(got) != 4 || got[1].from != got[2].from || got[3].from.Id != "$ask/1" {
			t.Errorf("got %v, want the second and third with one PID", got)
		}
	})
}

func TestUnsendableMessageIsADeadLetter(t *testing.T) {
	type local struct{ X int }
	long := string(make([]byte, 2000))
	tests := []struct {
		name string
		id   string
		msg  any
		want error
	}{
		{"no codec", "box/1", local{1}, actor.ErrNotPortable},
		{"too large", "box/1", make([]byte, 5000), ErrTooLarge},
		{"text that is not UTF-8", "box/1", &wrapperspb.StringValue{Value: "\xff"}, actor.ErrNotPortable},
		{"long id", long, "m", actor.ErrNotPortable},
		{"empty id", "", "m", actor.ErrNoActor},
		{"id that is not UTF-8", "\xff", "m", actor.ErrNotPortable},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			bubble(t, func(c *cluster) {
				a, b := c.start("a:1", 1, func(c *Config) { c.MaxMessage = 4096 }), c.start("b:1", 2)
				from := a.pid("me")
				a.proto.Root.Send(b.pid(tt.id), &pa.MessageEnvelope{Message: tt.msg, Sender: from})
				a.tell(b.pid("box/1"), "after")
				synctest.Wait()
				dead := a.deads()
				if len(dead) != 1 || !errors.Is(dead[0].Reason, tt.want) || dead[0].From != from {
					t.Errorf("got dead letters %v, want one with %v", dead, tt.want)
				}
				wantTexts(t, "mail", b.texts("box/1"), "after")
			})
		})
	}
}

func TestMessageTooLargeForReceiver(t *testing.T) {
	bubble(t, func(c *cluster) {
		a, b := c.start("a:1", 1), c.start("b:1", 2, func(c *Config) { c.MaxMessage = 1000 })
		a.tell(b.pid("box/1"), "before", make([]byte, 1<<20), "after")
		synctest.Wait()
		wantTexts(t, "mail", b.texts("box/1"), "before", "after")
		if dead := a.deads(); len(dead) != 1 || !errors.Is(dead[0].Reason, ErrTooLarge) {
			t.Errorf("got dead letters %v, want one too large", dead)
		}
		if s := b.r.Stats(); s.Malformed != 0 {
			t.Errorf("got %d malformed connections, want none", s.Malformed)
		}
	})
}

func TestUnknownTypeIsADeadLetterThere(t *testing.T) {
	bubble(t, func(c *cluster) {
		a, b := c.start("a:1", 1), c.start("b:1", 2)
		p := a.r.ensurePeer("b:1").queueFor("box/1")
		if err := p.push(outgoing("box/1", "me", "no.such.Type", "x"), ofActors); err != nil {
			t.Fatal(err)
		}
		if err := p.push(outgoing("box/1", "me", "google.protobuf.StringValue", "\xff\xff"), ofActors); err != nil {
			t.Fatal(err)
		}
		a.tell(b.pid("box/1"), "after")
		synctest.Wait()
		dead := b.deads()
		if len(dead) != 2 || !errors.Is(dead[0].Reason, ErrUnknownType) || !errors.Is(dead[0].Reason, actor.ErrNotPortable) {
			t.Fatalf("got dead letters %v, want two, the first of unknown type", dead)
		}
		if u := dead[0].Message.(*Undecoded); u.WireType() != "no.such.Type" || dead[0].From.String() != a.pid("me").String() {
			t.Errorf("got %v from %v, want no.such.Type from a:1/me", u, dead[0].From)
		}
		wantTexts(t, "mail", b.texts("box/1"), "after")
		if s := b.r.Stats(); s.Undecodable != 2 || s.Malformed != 0 || s.Accepted != 1 {
			t.Errorf("got %+v, want the connection to live", s)
		}
	})
}

func TestPanicWhileDeliveringCostsOneMessage(t *testing.T) {
	bubble(t, func(c *cluster) {
		a, b := c.start("a:1", 1), c.start("b:1", 2)
		b.onMail = func(m mail) {
			if m.msg == "boom" {
				panic("boom")
			}
		}
		a.tell(b.pid("box/1"), "1", "boom", "2")
		synctest.Wait()
		wantTexts(t, "mail", b.texts("box/1"), "1", "boom", "2")
		if s := b.r.Stats(); s.Panics != 1 || s.Accepted != 1 {
			t.Errorf("got %+v, want one panic, one connection", s)
		}
	})
}

func TestOrderAndNoLossUnderResets(t *testing.T) {
	const senders, each = 4, 2000
	bubble(t, func(c *cluster) {
		a, b := c.start("a:1", 1), c.start("b:1", 2)
		c.Slow("a:1", "b:1", time.Millisecond)
		done := make(chan struct{})
		for s := range senders {
			go func() {
				to := b.pid(fmt.Sprint("box/", s))
				for i := range each {
					a.tell(to, fmt.Sprint(i))
					if i%20 == 0 {
						time.Sleep(time.Millisecond)
					}
				}
				done <- struct{}{}
			}()
		}
		for left := senders; left > 0; {
			select {
			case <-done:
				left--
			case <-time.After(7 * time.Millisecond):
				c.Reset("a:1", "b:1")
			}
		}
		time.Sleep(10 * time.Second)
		for s := range senders {
			got := b.texts(fmt.Sprint("box/", s))
			if len(got) != each {
				t.Fatalf("box %d: got %d messages, want %d", s, len(got), each)
			}
			for i, m := range got {
				if m != fmt.Sprint(i) {
					t.Fatalf("box %d: got %s at %d", s, m, i)
				}
			}
		}
		if d := a.deads(); len(d) > 0 {
			t.Errorf("got dead letters %v", d)
		}
		if s := a.r.Stats(); s.Dialled < 5 || s.Resent == 0 {
			t.Errorf("got %+v, want several connections and resent messages", s)
		}
	})
}

func TestMessagesWaitForAPeerThatStartsLate(t *testing.T) {
	bubble(t, func(c *cluster) {
		a := c.start("a:1", 1)
		to := &pa.PID{Address: "b:1", Id: "box/1"}
		a.tell(to, "1", "2")
		time.Sleep(10 * time.Second)
		b := c.start("b:1", 2)
		time.Sleep(3 * time.Second)
		wantTexts(t, "mail", b.texts("box/1"), "1", "2")
		if s := a.r.Stats(); s.Failed < 5 || s.Failed > 20 {
			t.Errorf("got %d tries to connect in 10 s, want 5 to 20", s.Failed)
		}
	})
}

func TestBriefPartitionLosesNothing(t *testing.T) {
	for _, d := range []time.Duration{time.Second, 20 * time.Second} {
		t.Run(d.String(), func(t *testing.T) {
			bubble(t, func(c *cluster) {
				a, b := c.start("a:1", 1), c.start("b:1", 2)
				a.tell(b.pid("box/1"), "1")
				synctest.Wait()
				c.Cut("a:1", "b:1")
				a.tell(b.pid("box/1"), "2")
				time.Sleep(d)
				a.tell(b.pid("box/1"), "3")
				c.Heal("a:1", "b:1")
				time.Sleep(10 * time.Second)
				wantTexts(t, "mail", b.texts("box/1"), "1", "2", "3")
			})
		})
	}
}

func TestFullQueue(t *testing.T) {
	bubble(t, func(c *cluster) {
		a, b := c.start("a:1", 1, func(c *Config) { c.MaxMessage, c.QueueBytes = 1000, 20_000 }), c.start("b:1", 2)
		a.tell(b.pid("box/1"), "first")
		synctest.Wait()
		c.CutOneWay("b:1", "a:1") // nothing is acknowledged
		for range 30 {
			a.tell(b.pid("box/1"), string(make([]byte, 1000)))
		}
		dead := a.deads()
		if len(dead) < 10 || !errors.Is(dead[0].Reason, actor.ErrMailboxFull) {
			t.Fatalf("got %d dead letters, want at least 10 with ErrMailboxFull", len(dead))
		}
		if s := a.r.Stats(); s.Overflow != uint64(len(dead)) {
			t.Errorf("got overflow %d, want %d", s.Overflow, len(dead))
		}
		ctx, cancel := context.WithTimeout(c.t.Context(), time.Second)
		defer cancel()
		sender := a.r.ensurePeer("b:1").route
		if err := sender.SendWait(ctx, b.pid("box/1"), string(make([]byte, 1000))); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("got %v, want the deadline", err)
		}
		go func() {
			time.Sleep(time.Second)
			c.Heal("a:1", "b:1")
		}()
		if err := sender.SendWait(c.t.Context(), b.pid("box/1"), "waited"); err != nil {
			t.Error(err)
		}
		time.Sleep(5 * time.Second)
		got := b.texts("box/1")
		if len(got) != 30-len(dead)+2 || got[len(got)-1] != "waited" {
			t.Errorf("got %d messages, want %d, the last one that waited", len(got), 30-len(dead)+2)
		}
	})
}

// TestSendWaitsBeforeTheQueueIsFull: Send waits early while the lane is writing, and continues at
// its pace.
func TestSendWaitsBeforeTheQueueIsFull(t *testing.T) {
	const n = 200
	bubble(t, func(c *cluster) {
		a, b := c.start("a:1", 1), c.start("b:1", 2)
		a.tell(b.pid("box/1"), "first")
		synctest.Wait()
		c.CutOneWay("b:1", "a:1") // nothing is acknowledged
		var sent atomic.Int32
		go func() {
			for range n {
				if err := a.r.ensurePeer("b:1").route.SendWait(c.t.Context(), b.pid("box/1"), string(make([]byte, chunkBytes-1000))); err != nil {
					c.t.Error(err)
				}
				sent.Add(1)
			}
		}()
		synctest.Wait()
		const flies = bytesPerMs / chunkBytes
		if got := int(sent.Load()); got < flies || got > flies+maxBacklog+1 {
			t.Errorf("got %d batches sent before the sender waits, want %d to %d", got, flies, flies+maxBacklog+1)
		}
		c.Heal("a:1", "b:1")
		time.Sleep(5 * time.Second)
		if got := len(b.mails()); got != n+1 || sent.Load() != n {
			t.Errorf("got %d messages of %d that were sent, want %d", got, sent.Load(), n+1)
		}
	})
}

// TestSendOfLargeMessagesLeavesRoom for the messages of those who cannot wait.
func TestSendOfLargeMessagesLeavesRoom(t *testing.T) {
	bubble(t, func(c *cluster) {
		a, b := c.start("a:1", 1), c.start("b:1", 2)
		a.tell(b.pid("box/1"), "first")
		synctest.Wait()
		c.CutOneWay("b:1", "a:1") // nothing is acknowledged
		large := string(make([]byte, 1<<20))
		go func() {
			for range 20 {
				if err := a.r.ensurePeer("b:1").route.SendWait(c.t.Context(), b.pid("box/1"), large); err != nil {
					c.t.Error(err)
				}
			}
		}()
		synctest.Wait()
		a.tell(b.pid("box/2"), large)
		c.Heal("a:1", "b:1")
		time.Sleep(5 * time.Second)
		if got := len(b.mails()); got != 22 {
			t.Errorf("got %d messages, want 22", got)
		}
	})
}

// TestCongestionFollowsTheBacklog: on a slow link, half a queue would delay Raft beyond its leases.
func TestCongestionFollowsTheBacklog(t *testing.T) {
	bubble(t, func(c *cluster) {
		a, b := c.start("a:1", 1), c.start("b:1", 2)
		a.tell(b.pid("box/1"), "first")
		synctest.Wait()
		c.CutOneWay("a:1", "b:1")
		rt, batches := a.r.ensurePeer("b:1").route, 0
		for ; !rt.Congested(); batches++ {
			a.tell(b.pid("box/1"), string(make([]byte, chunkBytes-1000)))
			synctest.Wait()
		}
		if batches < 2*maxBacklog || batches > 3*maxBacklog {
			t.Errorf("congested after %d batches, want a little over %d", batches, 2*maxBacklog)
		}
		c.Heal("a:1", "b:1")
	})
}

// TestWindowIsAcknowledgedInTime: what may be in flight is more than what the other side
// acknowledges at once. Otherwise a lane stands still until a timer does it.
func TestWindowIsAcknowledgedInTime(t *testing.T) {
	for name, size := range map[string]int{"one message a frame": 100, "full frames": chunkBytes - 1000, "fragments": 2 * chunkBytes} {
		for _, compressed := range []bool{false, true} {
			t.Run(fmt.Sprintf("%s, compressed %v", name, compressed), func(t *testing.T) {
				bubble(t, func(c *cluster) {
					with := func(c *Config) {
						if compressed {
							c.Compressions = []Compression{runs{}}
						}
					}
					a, b := c.start("a:1", 1, with), c.start("b:1", 2, with)
					a.tell(b.pid("box/1"), "first")
					synctest.Wait()
					begin := time.Now()
					for i := range 3 * maxInFlight {
						a.tell(b.pid("box/1"), string(make([]byte, size)))
						synctest.Wait()
						if got := len(b.mails()); got != i+2 {
							c.t.Fatalf("got %d messages, want %d", got, i+2)
						}
					}
					if took := time.Since(begin); took > 0 {
						c.t.Errorf("got %v, want no time to pass", took)
					}
				})
			})
		}
	}
}

func TestSlowReaderCostsBoundedMemory(t *testing.T) {
	const limit = 1 << 20
	bubble(t, func(c *cluster) {
		a, b := c.start("a:1", 1, func(c *Config) { c.QueueBytes, c.MaxMessage = limit, 1<<16 }), c.start("b:1", 2)
		hold := make(chan struct{})
		b.onMail = func(mail) { <-hold }
		for range 3000 {
			a.tell(b.pid("box/1"), string(make([]byte, 1000)))
		}
		synctest.Wait()
		q := a.r.ensurePeer("b:1").queueFor("box/1")
		q.mu.Lock()
		bytes, room := q.bytes[ofActors], 0
		for _, k := range append(q.open, q.window.frames...) {
			room += cap(k.buf)
		}
		q.mu.Unlock()
		if most := 2*limit + chunkBytes; bytes > limit || room > most {
			t.Errorf("got %d bytes in %d, want at most %d in %d", bytes, room, limit, most)
		}
		b.onMail = nil
		close(hold)
		synctest.Wait()
		if got, dead := len(b.mails()), len(a.deads()); got+dead != 3000 {
			t.Errorf("got %d delivered and %d dead, want 3000 together", got, dead)
		}
	})
}

func TestDeliveryWithFullNameTable(t *testing.T) {
	const n = 30_000
	bubble(t, func(c *cluster) {
		a, b := c.start("a:1", 1, func(c *Config) { c.UserLanes = 1 }), c.start("b:1", 2)
		for i := range n {
			i /= 2 // each twice, so that it is worth a number
			a.proto.Root.Send(b.pid(fmt.Sprint("box/", i)), &pa.MessageEnvelope{Message: "m", Sender: a.pid(fmt.Sprint("me", i))})
		}
		synctest.Wait()
		got := b.mails()
		if len(got) != n {
			t.Fatalf("got %d messages, want %d", len(got), n)
		}
		for i, m := range got {
			i /= 2
			if m.id != fmt.Sprint("box/", i) || m.from.Id != fmt.Sprint("me", i) {
				t.Fatalf("got %v at %d", m, i)
			}
		}
	})
}

func TestCloseFlushes(t *testing.T) {
	bubble(t, func(c *cluster) {
		a, b := c.start("a:1", 1), c.start("b:1", 2)
		c.Slow("a:1", "b:1", 100*time.Millisecond)
		got := b.handle("svc")
		for i := range 1000 {
			a.tell(b.pid("box/1"), fmt.Sprint(i))
		}
		a.r.Post(b.node, "svc", []byte("bye"))
		if err := a.r.Close(c.t.Context()); err != nil {
			t.Error(err)
		}
		if n := len(b.texts("box/1")); n != 1000 {
			t.Errorf("got %d messages, want 1000", n)
		}
		if posts, _ := got.take(); len(posts) != 1 {
			t.Errorf("got %q, want the control message", posts)
		}
		a.tell(b.pid("box/1"), "late")
		if dead := a.deads(); len(dead) != 1 || !errors.Is(dead[0].Reason, actor.ErrStopped) {
			t.Errorf("got dead letters %v, want one after Close", dead)
		}
	})
}

func TestCloseDoesNotWaitForUnreachablePeer(t *testing.T) {
	bubble(t, func(c *cluster) {
		a := c.start("a:1", 1)
		a.tell(&pa.PID{Address: "b:1", Id: "box/1"}, durationpb.New(time.Second))
		time.Sleep(time.Second)
		begin := time.Now()
		if err := a.r.Close(c.t.Context()); err != nil || time.Since(begin) > 0 {
			t.Errorf("got %v after %v, want nil at once", err, time.Since(begin))
		}
		if dead := a.deads(); len(dead) != 1 || dead[0].Message.(*durationpb.Duration).Seconds != 1 {
			t.Errorf("got dead letters %v, want the message", dead)
		}
	})
}

func TestSendToSelfThroughAddressAlias(t *testing.T) {
	bubble(t, func(c *cluster) {
		a := c.start("127.0.0.1:1", 1)
		c.Alias("localhost:1", "127.0.0.1:1")
		got := a.handle("svc")
		a.r.Post(Node{Address: "localhost:1"}, "svc", []byte("x"))
		a.r.Post(Node{Address: "127.0.0.1:1"}, "svc", []byte("y"))
		a.tell(&pa.PID{Address: "localhost:1", Id: "box/1"}, "m")
		synctest.Wait()
		posts, failed := got.take()
		slices.Sort(posts)
		wantTexts(t, "posts", posts, "127.0.0.1:1#1 x", "127.0.0.1:1#1 y")
		if len(failed) > 0 {
			t.Errorf("got failures %v", failed)
		}
		wantTexts(t, "mail", a.texts("box/1"), "m")
	})
}

func TestTwoSpellingsOfAPeerDoNotDisturbEachOther(t *testing.T) {
	bubble(t, func(c *cluster) {
		a, b := c.start("a:1", 1), c.start("b:1", 2)
		c.Alias("bee:1", "b:1")
		for i := range 100 {
			a.tell(b.pid("box/1"), fmt.Sprint(i))
			a.tell(&pa.PID{Address: "bee:1", Id: "box/2"}, fmt.Sprint(i))
			if i%10 == 0 {
				time.Sleep(time.Millisecond)
			}
		}
		synctest.Wait()
		if x, y := len(b.texts("box/1")), len(b.texts("box/2")); x != 100 || y != 100 {
			t.Errorf("got %d and %d, want 100 each", x, y)
		}
		if s := b.r.Stats(); s.Accepted != 2 {
			t.Errorf("got %d connections, want 2", s.Accepted)
		}
	})
}

func TestInboundConnectionTriggersImmediateDial(t *testing.T) {
	bubble(t, func(c *cluster) {
		a := c.start("a:1", 1)
		a.tell(&pa.PID{Address: "b:1", Id: "box/1"}, "m")
		time.Sleep(30 * time.Second) // the backoff is 1 to 2 s by now
		b := c.start("b:1", 2)
		b.r.Post(a.node, "svc", nil)
		time.Sleep(10 * time.Millisecond)
		wantTexts(t, "mail", b.texts("box/1"), "m")
	})
}

// TestRefusingQueueKeepsRefusingAfterDrain: a queue that makes dead letters of all it is given continues to do so,
// whatever empties it later.
func TestRefusingQueueKeepsRefusingAfterDrain(t *testing.T) {
	for name, event := range map[string]func(c *cluster, a, b *node){
		"both have removed the other": func(c *cluster, a, b *node) {
			c.Cut("a:1", "b:1")
			c.Reset("a:1", "b:1")
			a.tell(b.pid("box/1"), "while it dials")
			synctest.Wait()
			a.r.Removed(b.node)
			b.r.Removed(a.node)
			a.r.lookupPeer("b:1").watch(b.pid("x#9"), a.pid("w")) // keeps the peer from being forgotten
			c.Heal("a:1", "b:1")
			time.Sleep(time.Second)
			c.crash(b)
		},
		"a restart is told after Close": func(_ *cluster, a, _ *node) {
			a.close()
			a.r.Known(Node{"b:1", 3})
		},
	} {
		t.Run(name, func(t *testing.T) {
			bubble(t, func(c *cluster) {
				a, b := c.start("a:1", 1), c.start("b:1", 2)
				a.tell(b.pid("box/1"), "hello")
				time.Sleep(time.Second)
				event(c, a, b)
				before := len(a.deads())
				a.tell(b.pid("box/1"), "late")
				time.Sleep(time.Minute)
				if got := len(a.deads()) - before; got != 1 {
					t.Errorf("got %d dead letters, want 1", got)
				}
			})
		})
	}
}

// TestForgottenPeerStaysForgotten: a handshake of the next incarnation has found the peer just
// before it was forgotten. Two peers for one address would number one stream in two ways.
func TestForgottenPeerStaysForgotten(t *testing.T) {
	bubble(t, func(c *cluster) {
		a, b := c.start("a:1", 1), c.start("b:1", 2)
		held := b.pid("box/1")
		a.tell(held, "hello")
		time.Sleep(time.Second)
		found := a.r.lookupPeer("b:1")
		c.crash(b)
		a.r.Removed(b.node)
		time.Sleep(time.Second)
		b = c.start("b:1", 3)
		found.observe(func(s *endpoint.State) endpoint.Change { return s.Called(3, "") })
		a.r.Known(b.node)
		a.tell(b.pid("box/1"), "1")
		time.Sleep(time.Second)
		a.tell(held, "2")
		time.Sleep(time.Second)
		wantTexts(t, "mail", b.texts("box/1"), "1", "2")
	})
}

// TestCloseFlushesToAPeerThatCameBack: a try that failed before the peer showed itself does not
// say that it cannot be reached.
func TestCloseFlushesToAPeerThatCameBack(t *testing.T) {
	bubble(t, func(c *cluster) {
		a := c.start("a:1", 1)
		a.r.Post(Node{Address: "b:1"}, "svc", []byte("too early"))
		time.Sleep(time.Hour)
		b := c.start("b:1", 2)
		got := b.handle("svc")
		b.tell(a.pid("box/1"), "hello")
		time.Sleep(time.Second)
		c.Slow("a:1", "b:1", time.Millisecond)
		a.r.Post(b.node, "svc", []byte("farewell"))
		if err := a.r.Close(c.t.Context()); err != nil {
			t.Error(err)
		}
		posts, _ := got.take()
		wantTexts(t, "posts", posts, "a:1#1 farewell")
	})
}

// TestMessageAboveQueueBytes with its headers would wait for room for ever.
func TestMessageAboveQueueBytes(t *testing.T) {
	bubble(t, func(c *cluster) {
		a := c.start("a:1", 1, func(c *Config) { c.MaxMessage, c.QueueBytes = 1000, 1000+8*wire.MaxText })
		b := c.start("b:1", 2)
		m := &pa.MessageEnvelope{Message: make([]byte, 1000), Header: map[string]string{"k": strings.Repeat("v", wire.MaxHeaderBytes-1)}}
		ctx, cancel := context.WithTimeout(c.t.Context(), time.Hour)
		defer cancel()
		if err := a.r.ensurePeer("b:1").route.SendWait(ctx, b.pid("box/b"), m); !errors.Is(err, ErrTooLarge) {
			t.Errorf("Send: got %v, want ErrTooLarge", err)
		}
		a.tell(b.pid("box/b"), m)
		if dead := a.deads(); len(dead) != 1 || !errors.Is(dead[0].Reason, ErrTooLarge) {
			t.Errorf("Tell: got the dead letters %.200v, want one with ErrTooLarge", dead)
		}
	})
}
