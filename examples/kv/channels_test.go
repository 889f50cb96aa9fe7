package main

import (
	"io"
	"log/slog"
	"net"
	"strconv"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/pubsub"
)

// TestPublishedBeforeSubscribed: a message of PUBLISH is not for who subscribes after the
// reply, as in Redis, although it goes through the whole cluster.
func TestPublishedBeforeSubscribed(t *testing.T) {
	node, err := clusterd.Start(t.Context(), clusterd.Config{
		Name: "test", Listen: "127.0.0.1:0", FoundAlone: true,
		Services: []clusterd.Service{pubsub.Host()}, Logger: slog.New(slog.DiscardHandler),
	})
	if err != nil {
		t.Fatal(err)
	}
	defer node.Close() // it may not be a member yet, which Shutdown refuses
	c := newChannels()
	if err := c.start(node); err != nil {
		t.Fatal(err)
	}
	near, far := net.Pipe()
	defer near.Close()
	l := newSubscriber(far, func() { t.Error("too much waits for the client") }, func(int) {})
	defer func() {
		l.mu.Lock()
		defer l.mu.Unlock()
		l.stop()
	}()
	last := "the last"
	subscribe := func(name string) {
		l.mu.Lock()
		l.subscribed[byName][name] = true
		l.mu.Unlock()
		c.add(byName, name, l)
	}
	subscribe(last)
	for i := range 1000 {
		name := strconv.Itoa(i)
		if n, err := c.publish([]byte(name), []byte("early")); n != 0 || err != nil {
			t.Fatalf("publish: got %d receivers and %v, want none", n, err)
		}
		subscribe(name)
	}
	if n, err := c.publish([]byte(last), []byte("x")); n != 1 || err != nil {
		t.Fatalf("publish: got %d receivers and %v, want 1", n, err)
	}
	const want = "*3\r\n$7\r\nmessage\r\n$8\r\nthe last\r\n$1\r\nx\r\n"
	_ = near.SetReadDeadline(time.Now().Add(upTime))
	got := make([]byte, len(want))
	if _, err := io.ReadFull(near, got); err != nil || string(got) != want {
		t.Errorf("got %q, %v, want %q", got, err, want)
	}
}

// TestHelloWhileSubscribed: messages come in the version of the protocol that was asked for last.
func TestHelloWhileSubscribed(t *testing.T) {
	withNodes(t, 1, levelMemory, false, func(_ *clustertest.Kit, nodes []*testNode) {
		x := nodes[0]
		defer x.unsubscribeAll()
		x.ask("hello 3", "subscribe news", "hello 2")
		x.out = nil
		if _, err := x.srv.channels.publish([]byte("news"), []byte("x")); err != nil {
			t.Fatal(err)
		}
		synctest.Wait()
		if got, want := string(x.out), "*3\r\n$7\r\nmessage\r\n$4\r\nnews\r\n$1\r\nx\r\n"; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	})
}
