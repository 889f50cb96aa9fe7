package main

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/admin"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/lease"
	"github.com/pando-go/pando/clusterd/replicated"
	"github.com/pando-go/pando/clusterd/ring"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/store"
	"github.com/pando-go/pando/remote/memnet"
)

// drill is a cluster of three nodes with data, into which a test injects faults. Node 1 is queried.
type drill struct {
	operator
	drillSetup
	machines    map[int]*machine
	memoryLimit int64 // of nodes that start from now on
	lease       leaseRegister
	log         lockedLog
}

type drillSetup struct {
	withRing  bool // also run the ring and replicated data
	configure func(d *drill, node int, cfg *clusterd.Config)
}

// machine has the disks and the admin server of a node.
type machine struct {
	durable, ring, replicated faultyDisk
	server                    *http.Server
}

// faultyDisk is a volume that can also be slow, damaged or short of space.
type faultyDisk struct {
	volume
	delay       atomic.Int64 // of each write, in ns
	percentUsed atomic.Int64
	findDamage  func(error)
}

func (d *faultyDisk) OnDamage(f func(error)) { d.findDamage = f }

func (d *faultyDisk) Apply(ops []store.Op, sync bool) error {
	time.Sleep(time.Duration(d.delay.Load()))
	return d.volume.Apply(ops, sync)
}

func (d *faultyDisk) Space() (store.Space, error) {
	used := d.percentUsed.Load()
	return store.Space{Used: used << 20, Free: (100 - used) << 20}, nil
}

// leaseRegister is an external lease whose server can be down.
type leaseRegister struct {
	down   atomic.Bool
	mu     sync.Mutex
	record lease.Record
}

func (r *leaseRegister) Load(context.Context) (lease.Record, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.down.Load() {
		return lease.Record{}, errors.New("connection refused")
	}
	return r.record, nil
}

func (r *leaseRegister) Swap(_ context.Context, old, next lease.Record) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.record != old {
		return lease.ErrConflict
	}
	r.record = next
	return nil
}

type lockedLog struct {
	mu   sync.Mutex
	text strings.Builder
}

func (l *lockedLog) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.Write(p)
}

func (l *lockedLog) count(text string) int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return strings.Count(l.text.String(), text)
}

var drillTable = ring.NewTable[*wrapperspb.Int64Value]("balances")

// runDrill stores data and calls f. The cluster must be free of problems before and after, and must
// still have the data.
func runDrill(t *testing.T, setup drillSetup, f func(d *drill)) {
	d := &drill{drillSetup: setup, machines: map[int]*machine{}}
	clustertest.Run(t, 3, d.config, func(k *clustertest.Kit) {
		d.terminal = &terminal{Kit: k, network: memnet.New()}
		for i := 1; i <= 3; i++ {
			d.startAdmin(i)
		}
		d.awaitHealthy()
		d.depositAndCheck(balance)
		for i := 0; d.withRing && i < accountCount; i++ {
			d.check(drillTable.At(k.Node(1)).Put(k.T.Context(), fmt.Sprint(i), wrapperspb.Int64(balance)))
		}
		f(d)
		d.awaitHealthy()
		d.depositAndCheck(0)
		for i := 0; d.withRing && i < accountCount; i++ {
			if got, _, err := drillTable.At(k.Node(1)).Get(k.T.Context(), fmt.Sprint(i)); got.GetValue() != balance {
				k.T.Fatalf("key %d: got %v, %v; want %d", i, got, err, balance)
			}
		}
	})
}

func (d *drill) config(i int) clusterd.Config {
	if d.machines[i] == nil {
		d.machines[i] = new(machine)
	}
	m := d.machines[i]
	cfg := clusterd.Config{
		Logger:   slog.New(slog.NewTextHandler(&d.log, &slog.HandlerOptions{Level: slog.LevelWarn})),
		Services: []clusterd.Service{durable.Host(durable.Config{Shards: 4, Store: &m.durable, MemoryLimit: d.memoryLimit}, accounts)},
	}
	if d.withRing {
		cfg.Services = append(cfg.Services, ring.Host(ring.Config{Store: &m.ring}), replicated.Host(replicated.StoredIn(&m.replicated)))
	}
	if d.configure != nil {
		d.configure(d, i, &cfg)
	}
	return cfg
}

func (d *drill) check(err error) {
	d.T.Helper()
	if err != nil {
		d.T.Fatal(err)
	}
}

func (d *drill) startAdmin(i int) {
	server := d.serve(i, admin.Config{}).(*http.Server)
	d.machines[i].server = server
	d.T.Cleanup(func() { _ = server.Close() })
}

func (d *drill) crash(nodes ...int) {
	for _, i := range nodes {
		d.Kill(i)
		if m := d.machines[i]; m.server != nil {
			d.check(m.server.Close())
			m.server = nil
		}
	}
}

func (d *drill) stop(i int) {
	d.check(d.Node(i).Close())
	d.crash(i)
}

func (d *drill) restart(nodes ...int) {
	for _, i := range nodes {
		d.crash(i)
		d.Restart(i)
		d.startAdmin(i)
	}
}

// startWith starts a node at a new address on the disks of m.
func (d *drill) startWith(m *machine) {
	d.machines[d.Len()+1] = m
	d.startAdmin(d.Begin())
}

// write makes the nodes use their disks. The writes may fail.
func (d *drill) write() {
	var writes sync.WaitGroup
	for i := range 8 {
		writes.Go(func() { _, _ = d.deposit(fmt.Sprint("other", i), 1) })
	}
	writes.Wait()
	if d.withRing {
		_ = drillTable.At(d.Node(1)).Put(d.T.Context(), "other", wrapperspb.Int64(1))
		_ = replicated.NewMap[int64]("other").At(d.Node(1)).Set("time", time.Now().Unix())
	}
}

// output runs a command, and returns its exit code and all that it printed.
func (d *drill) output(line string) (int, string) {
	var out strings.Builder
	code, errs := d.do(d.T.Context(), &out, strings.Fields(line)...)
	return code, out.String() + errs
}

func (d *drill) expect(line string, code int, pattern string) {
	d.T.Helper()
	if got, text := d.output(line); got != code || !regexp.MustCompile(pattern).MatchString(text) {
		d.T.Errorf("pandoctl %s: got code %d and\n%swant %d and %q", line, got, text, code, pattern)
	}
}

func (d *drill) get(node int, path string) (status int, body string) {
	w := httptest.NewRecorder()
	d.machines[node].server.Handler.ServeHTTP(w, httptest.NewRequest(http.MethodGet, path, nil))
	return w.Code, w.Body.String()
}

var raisedProblem = regexp.MustCompile(`pando_problems\{code="(\w+)",severity="\w+"\} [1-9]`)

// scrape returns the codes of the problems in the metrics of all running nodes.
func (d *drill) scrape() map[string]bool {
	codes := map[string]bool{}
	for i, m := range d.machines {
		if m.server == nil {
			continue
		}
		status, body := d.get(i, "/metrics")
		if status != http.StatusOK {
			d.T.Fatalf("metrics of node %d: got %d %s", i, status, body)
		}
		for _, match := range raisedProblem.FindAllStringSubmatch(body, -1) {
			codes[match[1]] = true
		}
	}
	return codes
}

// awaitStatus runs pandoctl status until ok accepts the result.
func (d *drill) awaitStatus(want string, ok func(code int, text string) bool) {
	d.T.Helper()
	for deadline := time.Now().Add(2 * time.Minute); ; time.Sleep(2 * time.Second) {
		code, text := d.output("status")
		if ok(code, text) {
			return
		}
		if time.Now().After(deadline) {
			d.T.Fatalf("got code %d, the metrics %v and\n%swant %s", code, d.scrape(), text, want)
		}
	}
}

func (d *drill) awaitHealthy() {
	d.T.Helper()
	d.awaitStatus("no problems", func(code int, text string) bool {
		return code == 0 && !strings.Contains(text, " -> ") && len(d.scrape()) == 0
	})
}
