package actor_test

import (
	"bytes"
	"log/slog"
	"strings"
	"testing"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/mailbox"
)

type ackBatch struct{}

// GetMessages returns the members.
func (ackBatch) GetMessages() []any { return []any{1, 2} }

// GetAutoResponse returns the answer.
func (ackBatch) GetAutoResponse(pa.Context) any { return "ack" }

// A batch that answers by itself, as protoactor's publish and subscribe sends.
func TestAutoRespondBatchReplies(t *testing.T) {
	sys, idle := newSystem(t, actor.Config{}), func(pa.Context) {}
	root := sys.Proto().Root
	typed := spawn(t, sys, "", func(*actor.Context[int], int) error { return nil })
	for name, pid := range map[string]*pa.PID{
		"plain Props": root.Spawn(pa.PropsFromFunc(idle, pa.WithMailbox(mailbox.Unbounded()))),
		"CellFunc":    root.Spawn(actor.CellFunc(idle)),
		"typed":       typed.PID(),
	} {
		if got, err := root.RequestFuture(pid, ackBatch{}, 10*time.Second).Result(); got != "ack" {
			t.Errorf("%s: answer %v, %v, want ack", name, got, err)
		}
	}
}

// After Adopt a dead letter is still logged once.
func TestAdoptLogsOnce(t *testing.T) {
	var out bytes.Buffer
	log := slog.New(slog.NewTextHandler(&out, nil))
	ps := pa.NewActorSystem(pa.WithLoggerFactory(func(*pa.ActorSystem) *slog.Logger { return log }),
		pa.WithDeadLetterThrottleInterval(time.Millisecond)) // its goroutine must end before the tests do
	defer ps.Shutdown()
	sys, err := actor.Adopt(ps, actor.Config{Logger: log})
	if err != nil {
		t.Fatal(err)
	}
	defer sys.Close(t.Context())
	out.Reset()
	ps.Root.Send(ps.NewLocalPID("nobody"), "lost")
	if n := strings.Count(out.String(), "\n"); n != 1 {
		t.Errorf("%d lines for a dead letter, want 1:\n%s", n, &out)
	}
	if n := sys.DeadLetters().NoActor; n != 1 {
		t.Errorf("%d dead letters counted, want 1", n)
	}
}
