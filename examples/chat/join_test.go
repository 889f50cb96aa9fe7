package main

import (
	"context"
	"io"
	"testing"
	"testing/synctest"
	"time"
)

// Ctrl-C ends chat join even while its input is open and idle.
func TestPipeEndsWhileInputIsIdle(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		in, w := io.Pipe()
		defer w.Close()
		ctx, cancel := context.WithCancel(t.Context())
		cancel() // so the client never dials
		ended := make(chan error, 1)
		go func() { ended <- joinPipe(ctx, newClient("", "go", "ada"), in, io.Discard, io.Discard) }()
		select {
		case err := <-ended:
			if err == nil || err.Error() != "interrupted" {
				t.Errorf("got %v, want interrupted", err)
			}
		case <-time.After(time.Second):
			t.Error("joinPipe still waits for input")
		}
	})
}
