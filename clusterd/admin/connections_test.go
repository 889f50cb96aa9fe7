package admin

import (
	"io"
	"testing"
	"testing/synctest"

	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/remote/memnet"
)

// pausedCopy is a copy that waits after the first of its two bytes.
type pausedCopy struct{ resume chan struct{} }

func (pausedCopy) Size() int64  { return 2 }
func (pausedCopy) Close() error { return nil }
func (c pausedCopy) WriteTo(w io.Writer) (int64, error) {
	first, _ := io.WriteString(w, "a") // the second write fails too
	<-c.resume
	second, err := io.WriteString(w, "b")
	return int64(first + second), err
}

// A long backup has the oldest connection. Idle ones are closed before it.
func TestIdleConnectionsDoNotAbortBackup(t *testing.T) {
	clustertest.Run(t, 1, nil, func(k *clustertest.Kit) {
		network, paused := memnet.New(), pausedCopy{make(chan struct{})}
		s, client := webOver(k, Config{Token: token, Backup: func() (Copy, error) { return paused, nil }}, network)
		resp, err := get(k.T, client, "POST", "/backup")
		if err != nil {
			k.T.Fatal(err)
		}
		defer resp.Body.Close()
		for range maxConns + 10 {
			conn, err := network.Dial(k.T.Context(), "idle:1", "admin:1")
			if err != nil {
				k.T.Fatal(err)
			}
			defer conn.Close()
		}
		synctest.Wait()
		close(paused.resume)
		if got, err := io.ReadAll(resp.Body); err != nil || string(got) != "ab" {
			k.T.Errorf("got %q and %v, want the whole copy", got, err)
		}
		if err := k.Node(1).Close(); err != nil {
			k.T.Error(err)
		}
		s.Wait()
	})
}
