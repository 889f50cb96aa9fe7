package app

import (
	"context"
	"errors"
	"net/http"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/postgres/postgrestest"
)

// inEachMode runs a test in parallel for each way of running a node.
func inEachMode(t *testing.T, test func(*testing.T, Config, environment)) {
	t.Parallel()
	for name, setup := range map[string]func(*testing.T) (Config, environment){
		"development": func(t *testing.T) (Config, environment) { return inNewDir(t), nil },
		"embedded":    func(t *testing.T) (Config, environment) { return inNewDir(t), withOneSeed(t) },
		"actors":      func(t *testing.T) (Config, environment) { return chat(), withOneSeed(t) },
		"postgres": func(t *testing.T) (Config, environment) {
			return shop, environment{envPostgres: postgrestest.Database(t), envToken: token}
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c, env := setup(t)
			test(t, c, env)
		})
	}
}

// launch is like start, but does not wait for the call of HTTP, and leaves the result to the test.
func launch(t *testing.T, ctx context.Context, c Config, env environment) (r *running, result func() error) {
	t.Helper()
	c, log := onFreePorts(t, c)
	ctx, cancel := context.WithCancel(ctx)
	var err error
	done := make(chan struct{})
	go func() {
		defer close(done)
		err = c.run(ctx, env)
	}()
	result = func() error { <-done; return err }
	t.Cleanup(func() { cancel(); <-done })
	log.await(t, "msg=serving")
	addresses := regexp.MustCompile(`http=(\S+) admin=(\S+)`).FindStringSubmatch(log.String())
	return &running{http: addresses[1], admin: addresses[2], log: log, cancel: cancel}, result
}

func get(address, path string) (string, error) { return bodyOf(http.Get("http://" + address + path)) }

func TestOnStartPrecedesHTTPAndReadiness(t *testing.T) {
	type key struct{}
	inEachMode(t, func(t *testing.T, c Config, env environment) {
		nodes, proceed := make(chan *clusterd.Node), make(chan struct{})
		var kept context.Context
		c.OnStart = func(ctx context.Context, node *clusterd.Node) error {
			nodes <- node
			<-proceed
			kept = ctx
			return nil
		}
		routes := c.HTTP
		c.HTTP = func(via entity.Caller) (http.Handler, error) {
			if kept == nil {
				return nil, errors.New("called before OnStart has returned")
			}
			return routes(via)
		}
		r, result := launch(t, context.WithValue(t.Context(), key{}, "value"), c, env)
		node := <-nodes
		if !node.MayAct() {
			t.Error("OnStart runs on a node without a lease")
		}
		_, err := get(r.http, "/a")
		wantError(t, err, "503", "starting")
		_, err = get(r.admin, "/ready")
		wantError(t, err, "503", "OnStart")
		close(proceed)

		eventually(t, "the node is ready", func() bool { _, err := get(r.admin, "/ready"); return err == nil })
		if got, err := get(r.http, "/a"); got != "1" {
			t.Errorf("got %q and error %v, want 1", got, err)
		}
		check(t, node.Healthy())
		if kept.Err() != nil || kept.Value(key{}) != "value" {
			t.Errorf("got context error %v and value %v, want a live context with Run's value", kept.Err(), kept.Value(key{}))
		}
		node.OnLeave(clusterd.HandedOver, "test", func(context.Context) error {
			if kept.Err() == nil {
				t.Error("the context has outlived the hand-off")
			}
			return nil
		})
		check(t, node.Close()) // as pandoctl leave does
		check(t, result())
	})
}

func TestOnStartErrorStopsTheNode(t *testing.T) {
	inEachMode(t, func(t *testing.T, c Config, env environment) {
		failure, handedOver := errors.New("no license"), false
		c.OnStart = func(ctx context.Context, node *clusterd.Node) error {
			node.OnLeave(clusterd.HandedOver, "test", func(context.Context) error { handedOver = true; return nil })
			if len(c.Handlers) > 0 {
				if _, err := add.Call(ctx, node, "a", 1); err != nil {
					return err
				}
			}
			return failure
		}
		if err := failToStart(t, c, env); !errors.Is(err, failure) || !handedOver {
			t.Errorf("got error %v and graceful leave %t, want %v and true", err, handedOver, failure)
		}
	})
}

func TestPanicOrBadRouteAfterReadinessStopsTheNode(t *testing.T) {
	t.Parallel()
	c := chat()
	c.OnStart = func(context.Context, *clusterd.Node) error { panic("out of cheese") }
	wantError(t, failToStart(t, c, withOneSeed(t)), "out of cheese", "onstart_test.go")
	c.OnStart = func(context.Context, *clusterd.Node) error { return nil }
	c.HTTP = func(entity.Caller) (http.Handler, error) { return nil, errors.New("bad route") }
	wantError(t, failToStart(t, c, withOneSeed(t)), "bad route")
}

func TestStopWaitsForOnStart(t *testing.T) {
	t.Parallel()
	for how, stop := range map[string]func(*running){
		"signal":   func(r *running) { r.cancel() },
		"shutdown": func(r *running) { r.Shutdown(context.Background()) },
	} {
		t.Run(how, func(t *testing.T) {
			t.Parallel()
			c, nodes := chat(), make(chan *clusterd.Node)
			var served atomic.Bool
			c.OnStart = func(ctx context.Context, node *clusterd.Node) error {
				nodes <- node
				<-ctx.Done()
				time.Sleep(100 * time.Millisecond)
				_, err := visit(t.Context(), node, "a")
				served.Store(err == nil)
				return errors.New("gave up")
			}
			r, result := launch(t, t.Context(), c, withOneSeed(t))
			r.Node = <-nodes
			stop(r)
			check(t, result())
			if !served.Load() || !strings.Contains(r.log.String(), "gave up") {
				t.Error("the node did not wait for OnStart, or did not log its error")
			}
		})
	}
}

func TestStopAbandonsOnStartThatIgnoresItsContext(t *testing.T) {
	t.Parallel()
	c, called := chat(), make(chan struct{})
	c.Cluster.LeaveTimeout = 6 * time.Second
	c.OnStart = func(context.Context, *clusterd.Node) error {
		close(called)
		<-t.Context().Done()
		return nil
	}
	r, result := launch(t, t.Context(), c, withOneSeed(t))
	<-called
	r.cancel()
	check(t, result())
	r.log.await(t, "OnStart")
}

func TestOnStartIsNotCalledOnANodeThatNeverBecomesReady(t *testing.T) {
	t.Parallel()
	for name, change := range map[string]func(*Config){
		"too few members": func(c *Config) { c.Cluster.MinMembers = 2 },
		"too few stores":  func(c *Config) { c.Embedded.Expect = 2 },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := inNewDir(t)
			change(&c)
			c.OnStart = func(context.Context, *clusterd.Node) error { panic("called") }
			r, result := launch(t, t.Context(), c, withOneSeed(t))
			eventually(t, "the node is up", func() bool { _, err := get(r.admin, "/startup"); return err == nil })
			time.Sleep(10 * healthPoll)
			r.cancel()
			check(t, result())
		})
	}
}
