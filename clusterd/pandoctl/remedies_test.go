package main

import (
	"errors"
	"fmt"
	"io"
	"log/slog"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/admin"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/store"
)

// volume is a disk that fails all writes while it is broken.
type volume struct {
	store.Memory
	broken atomic.Bool
}

func (v *volume) Apply(ops []store.Op, sync bool) error {
	if v.broken.Load() {
		return errors.New("input/output error")
	}
	return v.Memory.Apply(ops, sync)
}

// operator follows the remedies that pandoctl status prints.
type operator struct {
	*terminal
	volumes map[int]*volume // by node
}

const (
	accountCount = 20
	balance      = 100
)

// runOperator fills accounts on three nodes, calls f, and then checks that no deposit is lost.
func runOperator(t *testing.T, replicas int, f func(o operator)) {
	volumes := map[int]*volume{1: {}, 2: {}, 3: {}}
	runWith(t, 3, func(i int) clusterd.Config {
		service := durable.Host(durable.Config{Shards: 4, Replicas: replicas, Expect: 3, Store: volumes[i]}, accounts)
		return clusterd.Config{Seeds: []string{"n1:1"}, Services: []clusterd.Service{service}, Logger: slog.New(slog.DiscardHandler)}
	}, nil, func(c *terminal) {
		o := operator{c, volumes}
		time.Sleep(30 * time.Second)
		o.depositAndCheck(balance)
		f(o)
		time.Sleep(time.Minute)
		o.depositAndCheck(0)
		c.must("status")
	})
}

func (o operator) deposit(id string, amount int64) (*wrapperspb.Int64Value, error) {
	return durable.Ask[*wrapperspb.Int64Value](o.T.Context(), durable.Ref(o.Node(1), accounts, id).With(wrapperspb.Int64(amount)).Within(5*time.Second))
}

func (o operator) depositAndCheck(amount int64) {
	o.T.Helper()
	for i := range accountCount {
		if got, err := o.deposit(fmt.Sprint(i), amount); got.GetValue() != balance {
			o.T.Fatalf("account %d: got %v, %v; want %d", i, got, err, balance)
		}
	}
}

// storeRemedy returns the remedy that status prints for the store of a node.
func (o operator) storeRemedy(node int) string {
	o.T.Helper()
	_, problems := o.do(o.T.Context(), io.Discard, "status")
	for line := range strings.Lines(problems) {
		if problem, remedy, _ := strings.Cut(line, " -> "); strings.Contains(problem, o.Address(node)+": its store") {
			o.T.Log(line)
			return remedy
		}
	}
	o.T.Fatalf("status reports no problem with the store of node %d:\n%s", node, problems)
	return ""
}

// follow takes the most destructive step that the remedy for each node allows. It returns the
// number of directories that it discarded.
func (o operator) follow(nodes ...int) (discarded int) {
	var discard []int
	recoverCluster := false
	for _, node := range nodes {
		remedy := o.storeRemedy(node)
		if strings.Contains(remedy, "empty") {
			discard = append(discard, node)
		}
		recoverCluster = recoverCluster || strings.Contains(remedy, "pandoctl recover")
	}
	if recoverCluster {
		o.must("recover")
	}
	for _, node := range discard {
		o.Kill(node)
		o.volumes[node] = new(volume)
		o.Restart(node)
	}
	return len(discard)
}

// Two of three nodes crash and return at once, with their own volumes but at new addresses.
func TestRemedyForNodesThatReturnAtNewAddresses(t *testing.T) {
	runOperator(t, 3, func(o operator) {
		o.Kill(2)
		o.Kill(3)
		o.volumes[4], o.volumes[5] = o.volumes[2], o.volumes[3]
		defer o.serve(o.Begin(), admin.Config{}).Close()
		defer o.serve(o.Begin(), admin.Config{}).Close()
		time.Sleep(20 * time.Second)
		o.follow(4, 5)
		time.Sleep(20 * time.Second)
		o.must("status") // in particular, it does not ask the cluster to yield to itself
		o.want(1, "no other cluster", "yield", "-dry-run")
	})
}

func TestRemedyForAClonedVolume(t *testing.T) {
	runOperator(t, 3, func(o operator) {
		o.volumes[4] = new(volume)
		if err := o.volumes[4].Apply(contents(o.volumes[2]), true); err != nil {
			o.T.Fatal(err)
		}
		defer o.serve(o.Add(), admin.Config{}).Close()
		time.Sleep(20 * time.Second)
		if got := o.follow(4); got != 1 {
			o.T.Errorf("got %d directories discarded, want the clone", got)
		}
	})
}

func TestRemedyForFailingDisks(t *testing.T) {
	longtest.OrRace(t)
	for _, c := range []struct {
		name      string
		replicas  int
		broken    []int
		discarded int
	}{
		{"one of three replicas", 3, []int{3}, 1},
		{"two of three replicas", 3, []int{2, 3}, 0},
		{"one of two replicas", 2, []int{3}, 0},
		{"the only replica", 1, []int{3}, 0},
	} {
		t.Run(c.name, func(t *testing.T) {
			runOperator(t, c.replicas, func(o operator) {
				for _, node := range c.broken {
					o.volumes[node].broken.Store(true)
				}
				for i := range accountCount {
					_, _ = o.deposit(fmt.Sprint("other", i), 1) // only makes the nodes notice their disks
				}
				time.Sleep(20 * time.Second)
				if got := o.follow(c.broken...); got != c.discarded {
					o.T.Errorf("got %d directories discarded, want %d", got, c.discarded)
				}
				for _, node := range c.broken {
					o.volumes[node].broken.Store(false)
				}
			})
		})
	}
}
