package remote

import (
	"log/slog"
	"net"
	"runtime"
	"sync/atomic"
	"testing"
	"testing/synctest"

	pa "github.com/asynkron/protoactor-go/actor"
)

// pollableListener accepts connections that can be polled like sockets, and counts the polls.
type pollableListener struct {
	net.Listener
	polls atomic.Int64
}

func (l *pollableListener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	return pollableConn{conn, &l.polls}, err
}

type pollableConn struct {
	net.Conn
	polls *atomic.Int64
}

// TryRead blocks, unlike a socket's, because virtual time stands still while a goroutine polls.
func (c pollableConn) TryRead(b []byte) (int, error) {
	c.polls.Add(1)
	return c.Read(b)
}

func TestReaderBusyPollsUnlessDisabled(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(2)) // a single processor never polls
	for _, disable := range []bool{false, true} {
		bubble(t, func(c *cluster) {
			ln, err := c.Listen("b:1")
			if err != nil {
				c.t.Fatal(err)
			}
			pollable := &pollableListener{Listener: ln}
			a, b := c.start("a:1", 1), &node{fakeSystem: newFake("test", "b:1", 2), t: c.t}
			b.r, err = listen(b, pollable, Config{
				Dial: c.Dialer("b:1"), Expose: []string{"*"}, Logger: slog.New(slog.DiscardHandler), DisableBusyPoll: disable,
			})
			if err != nil {
				c.t.Fatal(err)
			}
			c.nodes = append(c.nodes, b)

			const asks = 50
			for range asks {
				a.tell(b.pid("box/1"), &pa.MessageEnvelope{Message: "ask", Sender: a.pid("box/2")})
				synctest.Wait()
			}
			if got := len(b.mails()); got != asks {
				t.Errorf("DisableBusyPoll %v: %d asks arrived, want %d", disable, got, asks)
			}
			if polls := pollable.polls.Load(); (polls == 0) != disable {
				t.Errorf("DisableBusyPoll %v: the reader polled %d times", disable, polls)
			}
		})
	}
}
