package admin

import (
	"context"
	"errors"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/internal/operations/inspect/adminapi"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/seedjoin/member"
)

// storedData is a service with data of this release.
type storedData struct{}

func (storedData) Install(n *clusterd.Node) error {
	return n.ServiceHandle().RequireProtocol(member.Protocol)
}

// Without a quorum such a command would do nothing now, and strike when the network heals.
func TestCommandsThatNeedAQuorum(t *testing.T) {
	nextRelease := func(i int) clusterd.Config {
		cfg := echoNode(i)
		cfg.Harness.Protocol = member.Protocol + 1
		cfg.Services = append(cfg.Services, storedData{})
		return cfg
	}
	runNodes(t, 3, nextRelease, nil, func(r *rig) {
		r.Freeze(2)
		r.Freeze(3)
		r.Eventually("n1 misses the others", func() bool {
			var c adminapi.Cluster
			r.ask(1, "GET", "/cluster", &c)
			return !r.Node(1).MayAct() && !c.Members[1].Reachable
		})
		for _, path := range []string{"/shutdown?dry-run=true", "/finalize", "/down?member=n3:1", "/shutdown"} {
			if status, text := r.ask(1, "POST", path, nil); status != http.StatusConflict || !strings.Contains(text, "has no quorum") {
				r.T.Errorf("%s: got %d %s, want a refusal", path, status, text)
			}
		}
		if _, text := r.ask(1, "GET", "/why?member=n2:1", nil); !strings.Contains(text, "run pandoctl recover") {
			r.T.Errorf("why n2:1 stays: got %s, want the missing quorum and what helps", text)
		}
		r.Thaw(2)
		r.Thaw(3)
		time.Sleep(time.Minute)
		if n := r.Node(1); n.Healthy() != nil || n.Finalized() != member.Protocol {
			r.T.Errorf("with a quorum again: got %v and protocol %d, want nothing changed", n.Healthy(), n.Finalized())
		}
	})
}

// For a few seconds a node does not know that its quorum is gone. It must not say then that a
// member is removed.
func TestDownAnswersOnceTheMemberIsRemoved(t *testing.T) {
	run(t, 4, nil, func(r *rig) {
		r.Kill(4)
		r.ask(1, "POST", "/down?member=n4:1", new(adminapi.Effect))
		var c adminapi.Cluster
		if r.ask(1, "GET", "/cluster", &c); len(c.Members) != 3 {
			r.T.Errorf("after the answer: got %d members, want 3", len(c.Members))
		}
		r.SettleAmong(1, 2, 3)
		r.Kill(2)
		r.Kill(3)
		if status, text := r.ask(1, "POST", "/down?member=n3:1", nil); status != http.StatusGatewayTimeout || !strings.Contains(text, "may still take effect") {
			r.T.Errorf("without a quorum: got %d %s", status, text)
		}
	})
}

// Nor may it say that the cluster stops.
func TestShutdownJustAfterTheQuorumIsGone(t *testing.T) {
	run(t, 3, nil, func(r *rig) {
		r.Kill(2)
		r.Kill(3)
		if status, text := r.ask(1, "POST", "/shutdown", nil); status != http.StatusGatewayTimeout || !strings.Contains(text, "may still take effect") {
			r.T.Errorf("got %d %s", status, text)
		}
	})
}

// A node beyond a cut is removed, or ends, while it waits. Its request is lost then.
func TestCommandFailsIfNodeIsRemovedWhileWaiting(t *testing.T) {
	for _, path := range []string{"/down?member=n3:1", "/shutdown"} {
		for name, out := range map[string]func(*rig){"removed": (*rig).HealAll, "killed": func(r *rig) { r.Kill(1) }} {
			t.Run(path[1:]+" "+name, func(t *testing.T) {
				run(t, 3, nil, func(r *rig) {
					r.Split([]int{1}, []int{2, 3})
					defer time.AfterFunc(15*time.Second, func() { out(r) }).Stop()
					if status, text := r.ask(1, "POST", path, nil); status != http.StatusServiceUnavailable {
						r.T.Errorf("got %d %s, want 503", status, text)
					}
				})
			})
		}
	}
}

// The answer must be out before the removal of the node that passes it on.
func TestDownOfRelayingNodeStillResponds(t *testing.T) {
	run(t, 3, nil, func(r *rig) {
		r.Slow(1, 2, 50*time.Millisecond)
		r.Slow(1, 3, 50*time.Millisecond)
		r.Slow(2, 3, 50*time.Millisecond)
		first := r.Node(1).Self().UID
		r.ask(1, "POST", "/down?member=n1:1&at=n2:1", new(adminapi.Effect))
		r.Eventually("n1 is removed", func() bool { return r.Node(1).Self().UID != first })
	})
}

func TestSlotsOfADurableKind(t *testing.T) {
	clustertest.Run(t, 1, func(int) clusterd.Config {
		return clusterd.Config{Services: []clusterd.Service{sharding.Host(echo), durable.Host(durable.Config{Shards: 4, Replicas: 1}, accounts)}}
	}, func(k *clustertest.Kit) {
		h, err := New(k.Node(1), Config{})
		if err != nil {
			k.T.Fatal(err)
		}
		var s adminapi.Shards
		if ask(k.T, h, "", "GET", "/shards?kind=account", &s); len(s.Kinds) != 0 || len(s.Shards) != 4 {
			k.T.Errorf("got %+v, want the 4 shards", s)
		}
		if _, text := ask(k.T, h, "", "GET", "/shards?kind=acount", nil); !strings.Contains(text, "account, echo") {
			k.T.Errorf("a misspelt kind: got %s, want the kinds that there are", text)
		}
	})
}

func TestCommandThatTakesTooLong(t *testing.T) {
	run(t, 1, nil, func(r *rig) {
		r.at[0].routeCommand("/slow", "", func(*http.Request) (string, effect, error) {
			return "", func(ctx context.Context) error { <-ctx.Done(); return ctx.Err() }, nil
		})
		if status, text := r.ask(1, "POST", "/slow", nil); status != http.StatusGatewayTimeout || !strings.Contains(text, "may still take effect") {
			r.T.Errorf("got %d %s", status, text)
		}
	})
}

// The answer to a question whose argument is misspelt would pass for that about another node.
func TestQueryRejectsUnknownArguments(t *testing.T) {
	run(t, 2, nil, func(r *rig) {
		for path, want := range map[string]string{
			"/why?address=n2:1":            `unknown argument \"address\": this request accepts member, at`,
			"/why?member=":                 "member is empty",
			"/why?member=n1:1&member=n2:1": "member is given 2 times",
			"/why?at=n2:1&memebr=n1:1":     "unknown argument",
			"/node?member=n2:1":            "accepts at",
			"/node?at=":                    "at is empty",
			"/node?at=n1:1&at=n2:1":        "at is given 2 times",
			"/shards?kinds=echo":           "accepts kind, at",
			"/events?member=n2:1":          "unknown argument",
			"/nodes?kind=echo":             "unknown argument",
		} {
			if status, text := r.ask(1, "GET", path, nil); status != http.StatusBadRequest || !strings.Contains(text, want) {
				r.T.Errorf("%s: got %d %.80s, want a refusal with %s", path, status, text, want)
			}
		}
		// Load balancers and scrapers add arguments of their own.
		for _, path := range []string{"/why?member=n1:1&at=n2:1", "/shards?kind=echo&at=n1:1", "/ready?from=balancer", "/metrics?format=prometheus"} {
			if status, text := r.ask(1, "GET", path, nil); status != http.StatusOK {
				r.T.Errorf("%s: got %d %s", path, status, text)
			}
		}
	})
}

// A variable that a script has not set must not stand for the node that is asked.
func TestCommandRejectsEmptyTarget(t *testing.T) {
	run(t, 2, nil, func(r *rig) {
		if status, text := r.ask(1, "POST", "/leave?at=", nil); status != http.StatusBadRequest || !strings.Contains(text, "at is empty") {
			r.T.Errorf("got %d %s", status, text)
		}
	})
}

// An operator who wants a node gone must learn that down does not keep it out.
func TestDownOfALiveNodeSaysThatItReturns(t *testing.T) {
	run(t, 3, nil, func(r *rig) {
		before := r.Node(3).Self().UID
		if _, text := r.ask(1, "POST", "/down?member=n3:1", nil); !strings.Contains(text, "rejoins") {
			r.T.Errorf("got %s", text)
		}
		r.Eventually("n3 is back", func() bool { return r.Node(3).Self().UID != before && r.Node(3).Healthy() == nil })
	})
}

// What the service does not read must not be left out: the command would be no dry run, or
// strike the node that is asked.
func TestCommandRejectsUnparsedArguments(t *testing.T) {
	const form, parts = "application/x-www-form-urlencoded", "multipart/form-data; boundary=b"
	run(t, 2, nil, func(r *rig) {
		for _, c := range []struct{ path, kind, body string }{
			{"/leave?dry_run=true", "", ""},
			{"/leave?dry-run", "", ""},
			{"/leave?member=n2:1", "", ""},
			{"/leave?at=n2:1&dryrun=true", "", ""},
			{"/leave?at=n2:1&at=n1:1", "", ""},
			{"/leave?at=n1:1", form, "at=n2:1"},
			{"/leave?dry-run=true", form, "dry-run=false"},
			{"/leave", form, `{"dry-run":true}`},
			{"/leave", "application/json", `{"dry-run":true}`},
			{"/leave", "", "dry-run=true"},
			{"/leave", parts, "--b\r\nContent-Disposition: form-data; name=\"dry-run\"\r\n\r\ntrue\r\n--b--\r\n"},
		} {
			req := httptest.NewRequestWithContext(r.T.Context(), "POST", c.path, strings.NewReader(c.body))
			req.Header.Set("Authorization", "Bearer "+token)
			req.Header.Set("Content-Type", c.kind)
			w := httptest.NewRecorder()
			if r.at[0].ServeHTTP(w, req); w.Code != http.StatusBadRequest {
				r.T.Errorf("%+v: got %d %s, want a refusal", c, w.Code, w.Body)
			}
		}
		time.Sleep(time.Minute)
		if err := errors.Join(r.Node(1).Healthy(), r.Node(2).Healthy()); err != nil {
			r.T.Error(err)
		}
	})
}

// A command for a member that does not answer must not wait in the queue for it, and strike when
// the network heals.
func TestCommandToPartitionedMemberIsNotQueued(t *testing.T) {
	for name, noticed := range map[string]bool{"just now": false, "unreachable": true} {
		t.Run(name, func(t *testing.T) {
			var level slog.LevelVar
			run(t, 3, func(int) Config { return Config{Token: token, LogLevel: &level} }, func(r *rig) {
				r.Split([]int{1}, []int{2}, []int{3}) // so nobody is removed
				if noticed {
					r.Eventually("n1 misses both", func() bool { return len(unreachable(r.Node(1).View().Members)) == 2 })
				}
				if status, text := r.ask(1, "POST", "/loglevel?level=debug&at=n2:1", nil); status != http.StatusBadGateway {
					r.T.Errorf("got %d %s", status, text)
				}
				r.HealAll()
				time.Sleep(time.Minute)
				if level.Level() != slog.LevelInfo {
					r.T.Error("the command that had failed was carried out later")
				}
			})
		})
	}
}

// Whoever misses the answer to a command that was passed on hears that it may be done.
func TestAnswerToACommandIsLost(t *testing.T) {
	run(t, 2, nil, func(r *rig) {
		r.at[1].routeCommand("/cut", "", func(*http.Request) (string, effect, error) {
			return "", func(context.Context) error { r.Cut(1, 2); return nil }, nil
		})
		r.at[0].routeCommand("/cut", "", nil)
		if status, text := r.ask(1, "POST", "/cut?at=n2:1", nil); status != http.StatusBadGateway || !strings.Contains(text, "may still take effect") {
			r.T.Errorf("got %d %s", status, text)
		}
		r.HealAll()
	})
}

// No node gives its own health or figures for another one's.
func TestProbeOfAnotherNode(t *testing.T) {
	run(t, 2, nil, func(r *rig) {
		for _, path := range []string{"/startup", "/ready", "/alive", "/metrics"} {
			if status, text := r.ask(1, "GET", path+"?at=n2:1", nil); status != http.StatusBadRequest || !strings.Contains(text, "directly to the admin address of n2:1") {
				r.T.Errorf("%s: got %d %.80q", path, status, text)
			}
		}
	})
}

// Pages that people have left open need no token, and must not keep the nightly backup out.
func TestEventStreamsDoNotBlockBackup(t *testing.T) {
	backup := func() (Copy, error) { return &truncatedCopy{text: "0123456789"}, nil }
	run(t, 1, func(int) Config { return Config{Token: token, Backup: backup} }, func(r *rig) {
		for range maxStreams { // as if so many read the events
			r.at[0].streams <- struct{}{}
		}
		if status, text := r.ask(1, "POST", "/backup", nil); status != http.StatusOK {
			r.T.Errorf("got %d %s", status, text)
		}
	})
}

// The operator of a node that an old cluster has refused is likely to send the command to that node.
func TestFinalizeNeedsAMember(t *testing.T) {
	outsider := func(int) clusterd.Config { return clusterd.Config{Seeds: []string{"absent:1"}} }
	clustertest.Run(t, 0, outsider, func(k *clustertest.Kit) {
		h, err := New(k.Node(k.Begin()), Config{Token: token})
		if err != nil {
			k.T.Fatal(err)
		}
		if status, text := ask(k.T, h, token, "POST", "/finalize", nil); status != http.StatusConflict || !strings.Contains(text, "is not a member") {
			k.T.Errorf("got %d %s, want a refusal", status, text)
		}
	})
}
