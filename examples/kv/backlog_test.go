package main

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// longPipeline returns n commands of 1 kB, and their replies.
func longPipeline(n int) (commands, replies []byte) {
	replies = []byte("$-1\r\n")
	for i := range n {
		commands = fmt.Appendf(commands, "*3\r\n$6\r\ngetset\r\n$1\r\na\r\n$1000\r\n%01000d\r\n", i)
		replies = fmt.Appendf(replies, "$1000\r\n%01000d\r\n", i)
	}
	return append(commands, "getdel a\r\n"...), replies
}

// writeInTime fails if the server neither reads b nor closes the connection.
func writeInTime(c net.Conn, b []byte) error {
	_ = c.SetDeadline(time.Now().Add(time.Minute)) // Write reports a closed connection
	_, err := c.Write(b)
	return err
}

func TestPipelineIsSentBeforeAnyReplyIsRead(t *testing.T) {
	var srv *server
	served(t, func(s *server) { srv = s }, func(dial func() net.Conn) {
		c := dial()
		commands, want := longPipeline(500)
		for range 2 {
			if err := writeInTime(c, commands); err != nil {
				t.Errorf("sending the pipeline: %v", err)
				return
			}
			time.Sleep(30 * time.Second) // below the limit, the client may take its time
			got := make([]byte, len(want))
			if n, err := io.ReadFull(c, got); !bytes.Equal(got, want) {
				t.Errorf("got %d bytes and error %v, want all replies in order", n, err)
			}
		}
		synctest.Wait()
		if got := srv.clients.held.Load(); got != 0 {
			t.Errorf("got %d bytes held at the end, want 0", got)
		}
	})
}

// TestPipelineBehindAnUnreadMessage runs on the real clock, because waiting for a mutex stops virtual time.
func TestPipelineBehindAnUnreadMessage(t *testing.T) {
	srv := newServer(nil, slog.New(slog.DiscardHandler))
	defer srv.running.Wait()
	c, far := net.Pipe()
	defer c.Close()
	srv.serveConn(far)
	askConn(t, c, "subscribe a", len("*3\r\n$9\r\nsubscribe\r\n$1\r\na\r\n:1\r\n"))
	if _, err := srv.channels.publish([]byte("a"), []byte("text")); err != nil {
		t.Fatal(err)
	}
	if _, err := c.Read(make([]byte, 1)); err != nil { // the message is being written
		t.Fatal(err)
	}
	if err := writeInTime(c, bytes.Repeat([]byte("subscribe b\r\n"), 5000)); err != nil {
		t.Errorf("sending the pipeline: %v", err)
	}
}

func TestPipelineBeyondALimitIsClosed(t *testing.T) {
	for flag, lower := range map[string]func(*limits){
		"-client-output-buffer-limit": func(l *limits) { l.output = 200_000 },
		"-maxmemory-clients":          func(l *limits) { l.all = 200_000 },
	} {
		var log strings.Builder
		served(t, func(s *server) {
			lower(&s.limits)
			s.log = slog.New(slog.NewTextHandler(&log, nil))
		}, func(dial func() net.Conn) {
			commands, _ := longPipeline(500)
			if err := writeInTime(dial(), commands); !errors.Is(err, io.ErrClosedPipe) {
				t.Errorf("%s: got %v, want a closed connection", flag, err)
			}
		})
		if !strings.Contains(log.String(), flag) {
			t.Errorf("got the log %q, want it to name %s", &log, flag)
		}
	}
}

// TestSlowReaderMayExceedTheLimit: a client that reads while it sends is only slowed down.
func TestSlowReaderMayExceedTheLimit(t *testing.T) {
	served(t, func(s *server) { s.limits.output = 100_000 }, func(dial func() net.Conn) {
		c := dial()
		commands, want := longPipeline(500)
		go func() { _ = writeInTime(c, commands) }() // the reads fail too
		var got bytes.Buffer
		for got.Len() < len(want) {
			time.Sleep(time.Second)
			if _, err := io.CopyN(&got, c, int64(min(20_000, len(want)-got.Len()))); err != nil {
				break
			}
		}
		if !bytes.Equal(got.Bytes(), want) {
			t.Errorf("got %d bytes, want all %d in order", got.Len(), len(want))
		}
	})
}
