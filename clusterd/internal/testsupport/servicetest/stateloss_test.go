package servicetest

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/actor/proclimit"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/admin"
	"github.com/pando-go/pando/clusterd/client"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/sharding"
)

// warnings collects what nodes log at Warn and above.
type warnings struct {
	mu   sync.Mutex
	text bytes.Buffer
}

func (w *warnings) Write(p []byte) (int, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.text.Write(p)
}

// with returns the lines that contain text.
func (w *warnings) with(text string) (lines []string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for line := range strings.Lines(w.text.String()) {
		if strings.Contains(line, text) {
			lines = append(lines, line)
		}
	}
	return lines
}

// nodes configures gateways with further services.
func (w *warnings) nodes(services ...clusterd.Service) func(int) clusterd.Config {
	log := slog.New(slog.NewTextHandler(w, &slog.HandlerOptions{Level: slog.LevelWarn}))
	return func(int) clusterd.Config {
		return clusterd.Config{Logger: log, Services: append([]clusterd.Service{client.Gateway()}, services...)}
	}
}

// stateful is an entity whose behavior is a function of its moving state.
type stateful[S, M any] struct {
	sharding.Movable[S]
	receive func(*actor.Context[M], *S, M)
}

func (b *stateful[S, M]) Receive(c *actor.Context[M], m M) error {
	b.receive(c, &b.State, m)
	return nil
}

func statefulKind[S, M any](name string, receive func(*actor.Context[M], *S, M)) actor.Kind[M] {
	return actor.NewKind(name, func(string) actor.Behavior[M] { return &stateful[S, M]{receive: receive} })
}

func mustAsk[R, M any](k *clustertest.Kit, to actor.Ref[M], m M) R {
	k.T.Helper()
	reply, err := actor.Ask[R](k.T.Context(), to.With(m).Within(30*time.Second))
	if err != nil {
		k.T.Fatal(err)
	}
	return reply
}

type gaugeState struct{ Parts []gaugeState }

// gauges take the names of states that cannot move.
var gauges = statefulKind("gauge", func(c *actor.Context[string], s *gaugeState, m string) {
	switch m {
	case "cycle":
		s.Parts = make([]gaugeState, 1)
		s.Parts[0] = *s // a slice cannot contain itself
	case "reset":
		*s = gaugeState{}
	}
	c.Reply(true)
})

// runUntilStopped has Run stop a node, as it does at a signal.
func runUntilStopped(n *clusterd.Node) error {
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	return n.Run(ctx)
}

// closeWithLoss closes node 1, which has a gauge that cannot move.
func closeWithLoss(k *clustertest.Kit) {
	if err := k.Node(1).Close(); !strings.Contains(fmt.Sprint(err), "Snapshot failed") {
		k.T.Errorf("Close returned %v, want the lost state", err)
	}
}

func TestRunReportsAFailedSnapshot(t *testing.T) {
	var log warnings
	clustertest.Run(t, 2, log.nodes(sharding.Host(gauges)), func(k *clustertest.Kit) {
		time.Sleep(time.Second)
		leaver, id := k.Node(1), idsOn(k, 1, "gauge", 1)[0]
		mustAsk[bool](k, gauges.Ref(leaver.System(), id), "cycle")
		err := runUntilStopped(leaver)
		if text := fmt.Sprint(err); !strings.Contains(text, `kind "gauge"`) || !strings.Contains(text, "cyclic") || !errors.Is(err, leaver.Err()) {
			k.T.Errorf("Run returned %v and Err %v, want the kind and the cause in both", err, leaver.Err())
		}
		if err := leaver.Close(); err != leaver.Err() || !errors.Is(leaver.Healthy(), clusterd.ErrStopped) {
			k.T.Errorf("Close returned %v and Healthy %v, want the loss and ErrStopped", err, leaver.Healthy())
		}
		if time.Sleep(time.Minute); !k.Node(2).MayAct() || len(log.with("without leaving")) > 0 {
			k.T.Error("the leave did not finish")
		}
	})
}

func TestLeaveReportsAFailedSnapshotIfAnotherHostStays(t *testing.T) {
	command := func(path string) func(*clustertest.Kit) {
		return func(k *clustertest.Kit) {
			handler, err := admin.New(k.Node(1), admin.Config{Token: "a-long-enough-token"})
			if err != nil {
				k.T.Fatal(err)
			}
			request, response := httptest.NewRequest("POST", "http://127.0.0.1"+path, nil), httptest.NewRecorder()
			request.Header.Set("Authorization", "Bearer a-long-enough-token")
			if handler.ServeHTTP(response, request); response.Code != http.StatusOK {
				k.T.Fatalf("%s: %d %s", path, response.Code, response.Body)
			}
		}
	}
	closeFirst := func(k *clustertest.Kit) { closeNode(k, 1) }
	for _, tt := range []struct {
		name             string
		nodes            int
		stop             func(*clustertest.Kit)
		wantErr, wantLog bool
	}{
		{"Close", 2, closeWithLoss, true, true},
		{"pandoctl leave", 2, command("/leave"), true, true},
		{"pandoctl shutdown", 2, command("/shutdown"), false, false},
		{"the last host", 1, closeFirst, false, true},
		{"after the states have failed in a join", 1, func(k *clustertest.Kit) {
			k.Add()
			time.Sleep(time.Second)
			for id := range sharding.IDs(k.Node(1), "gauge") {
				mustAsk[bool](k, gauges.Ref(k.Node(1).System(), id), "reset")
			}
			closeFirst(k)
		}, false, false},
	} {
		t.Run(tt.name, func(t *testing.T) {
			var log warnings
			clustertest.Run(t, tt.nodes, log.nodes(sharding.Host(gauges)), func(k *clustertest.Kit) {
				time.Sleep(time.Second)
				for _, id := range idsOn(k, 1, "gauge", 20) {
					mustAsk[bool](k, gauges.Ref(k.Node(1).System(), id), "cycle")
				}
				tt.stop(k)
				<-k.Node(1).Done()
				if err := runUntilStopped(k.Node(1)); err != nil != tt.wantErr {
					k.T.Errorf("Run returned %v, want an error: %v", err, tt.wantErr)
				}
				if lines := log.with("entity states discarded"); len(lines) > 0 != tt.wantLog {
					k.T.Errorf("got warnings %q, want some: %v", lines, tt.wantLog)
				}
			})
		})
	}
}

func TestFailedSnapshotsObeyTheLimitsOfTheLog(t *testing.T) {
	var log warnings
	clustertest.Run(t, 2, log.nodes(sharding.Host(gauges)), func(k *clustertest.Kit) {
		time.Sleep(time.Second)
		for _, id := range idsOn(k, 1, "gauge", 100) {
			mustAsk[bool](k, gauges.Ref(k.Node(1).System(), id), "cycle")
		}
		closeWithLoss(k)
		if each, sum := log.with("entity moved without its state"), log.with("count=100"); len(each) != proclimit.Burst || len(sum) != 1 {
			k.T.Errorf("got %d lines for single entities and %d with their count, want %d and 1", len(each), len(sum), proclimit.Burst)
		}
	})
}

func TestMoveWarnsOfAQueuedMessageThatCannotFollow(t *testing.T) {
	type step struct{}
	jobs := statefulKind("job", func(c *actor.Context[any], _ *int, _ any) {
		time.Sleep(10 * time.Millisecond)
		c.Self().Tell(step{})
	})
	var log warnings
	clustertest.Run(t, 2, log.nodes(sharding.Host(jobs)), func(k *clustertest.Kit) {
		time.Sleep(time.Second)
		for _, id := range idsOn(k, 2, "job", 30) {
			jobs.Ref(k.Node(1).System(), id).Tell("start")
		}
		time.Sleep(100 * time.Millisecond)
		for range 100 { // other dead letters must not hide the warning
			actor.EntityRef[string](k.Node(2).System(), "job", "").Tell("lost")
		}
		closeNode(k, 2)
		if lines := log.with(""); len(lines) != 1 || !strings.Contains(lines[0], "RegisterType[servicetest.step]") {
			k.T.Errorf("got warnings %q, want one with the line that registers the type", lines)
		}
	})
}

func TestRestoreWarnsOncePerKindOfAnUnknownField(t *testing.T) {
	type line struct{ Item, Note string }
	type before struct {
		Count int
		Lines []line
	}
	type added struct {
		Count, Total int
		Lines        []line
	}
	type removed struct {
		Count int
		Lines []struct{ Item string }
	}
	old := statefulKind("cart", func(c *actor.Context[int], s *before, m int) {
		s.Count, s.Lines = s.Count+m, []line{{"tea", "green"}}
		c.Reply(s.Count)
	})
	for name, tt := range map[string]struct {
		next actor.Kind[int]
		want int
	}{
		"same":    {old, 0},
		"added":   {statefulKind("cart", func(c *actor.Context[int], s *added, _ int) { c.Reply(s.Count) }), 0},
		"removed": {statefulKind("cart", func(c *actor.Context[int], s *removed, _ int) { c.Reply(s.Count) }), 1},
	} {
		t.Run(name, func(t *testing.T) {
			var log warnings
			programs := []actor.Kind[int]{old, tt.next}
			clustertest.Run(t, 2, func(i int) clusterd.Config { return log.nodes(sharding.Host(programs[i-1]))(i) }, func(k *clustertest.Kit) {
				time.Sleep(time.Second)
				ids := idsOn(k, 1, "cart", 30)
				for _, id := range ids {
					mustAsk[int](k, old.Ref(k.Node(1).System(), id), 7)
				}
				closeNode(k, 1)
				for _, id := range ids {
					if count := mustAsk[int](k, old.Ref(k.Node(2).System(), id), 0); count != 7 {
						k.T.Errorf("cart %s has the count %d, want 7", id, count)
					}
				}
				if all, named := log.with(""), log.with("kind=cart field=Note"); len(all) != tt.want || len(named) != tt.want {
					k.T.Errorf("got warnings %q, want %d with the kind and the field", all, tt.want)
				}
			})
		})
	}
}
