package remote

import (
	"context"
	"fmt"
	"net"
	"runtime"
	"sync"
	"testing"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"
)

// TestPartialDirectWriteCountsOnce: a sender writes a message to a socket that takes a part
// of it, and the lane writes the rest. Each frame is counted and shown once.
func TestPartialDirectWriteCountsOnce(t *testing.T) {
	var mu sync.Mutex
	written, read := 0, 0
	a, from := loopback(t, 1, func(c *Config) {
		c.UserLanes = 1
		c.Dial = func(ctx context.Context, address string) (net.Conn, error) {
			conn, err := new(net.Dialer).DialContext(ctx, "tcp", address)
			if err == nil {
				err = conn.(*net.TCPConn).SetWriteBuffer(4 << 10)
			}
			return conn, err
		}
		c.Dump = func(f Frame) {
			mu.Lock()
			defer mu.Unlock()
			if f.Written {
				written += f.Bytes
			}
		}
	})
	b, to := loopback(t, 2, func(c *Config) {
		c.Dump = func(f Frame) {
			mu.Lock()
			defer mu.Unlock()
			if !f.Written {
				read += f.Bytes
			}
		}
	})
	arrived := make(chan struct{}, 1)
	b.sink = func(mail) { arrived <- struct{}{} }
	pid, large := &pa.PID{Address: b.Address(), Id: "box/b"}, make([]byte, 60<<10)
	for range 50 {
		a.proto.Root.Send(pid, large)
		<-arrived
	}
	if got, want := from.Stats().SentBytes, to.Stats().ReceivedBytes; got != want {
		t.Errorf("got %d bytes sent, want the %d that arrived", got, want)
	}
	mu.Lock()
	defer mu.Unlock()
	if written != read {
		t.Errorf("got frames with %d bytes shown as written, want the %d that were read", written, read)
	}
}

// halfWriter stands for a socket that takes half of what a sender writes.
type halfWriter struct{ net.Conn }

func (w halfWriter) TryWrite(b []byte) int {
	n, _ := w.Write(b[:len(b)/2])
	return n
}

// directQueue returns the queue from a to a box of b, on whose connection senders may write.
func directQueue(a, b *node) *userQueue {
	a.tell(b.pid("box/b"), "0", "1") // the second use gives the id its number
	time.Sleep(time.Second)
	q := a.r.known(b.Address()).userFor("box/b")
	q.mu.Lock()
	defer q.mu.Unlock()
	q.conn.c.try = halfWriter{q.conn.c}
	return q
}

// TestNoDirectWriteWhileTheLaneWrites: from next until park the connection is the lane's, also
// if its timer woke it and no message.
func TestNoDirectWriteWhileTheLaneWrites(t *testing.T) {
	bubble(t, func(c *cluster) {
		q := directQueue(c.start("a:1", 1), c.start("b:1", 2))
		q.next(nil)
		wake, err := q.append(outgoing("box/b", "", "string", "2"))
		q.finish(wake)
		if wake == wakeDirect || err != nil {
			t.Errorf("got a direct write or the error %v, want the message left to the lane", err)
		}
	})
}

// TestDirectWriteBesideAWokenLane is for the race detector and .ci/preempt.
func TestDirectWriteBesideAWokenLane(t *testing.T) {
	bubble(t, func(c *cluster) {
		a, b := c.start("a:1", 1), c.start("b:1", 2)
		q, want := directQueue(a, b), []string{"0", "1"}
		for i := 2; i < 500; i++ {
			want = append(want, fmt.Sprint(i))
			q.l.poke()
			runtime.Gosched()
			a.tell(b.pid("box/b"), want[i])
			time.Sleep(time.Millisecond)
		}
		wantTexts(t, "mail", b.texts("box/b"), want...)
	})
}
