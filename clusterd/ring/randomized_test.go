package ring_test

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/ring"
	"github.com/pando-go/pando/clusterd/store"
)

var (
	firstFlag = flag.Uint64("first", 8, "the first seed of TestRandomizedScenarios")
	seedsFlag = flag.Uint64("seeds", longtest.Pick[uint64](1, 2), "how many seeds TestRandomizedScenarios tries")
)

// TestRandomizedScenarios: a ring with a random number of copies and zones, with nodes that have a store, have none
// or lack the service, grows and shrinks, is cut, and loses nodes and disks while a user writes and reads
// pages. Nothing that was acknowledged is lost, nothing that was deleted or has expired comes back, each leave
// ends in time, and the ring comes to rest with all its copies and without tombstones.
func TestRandomizedScenarios(t *testing.T) {
	for seed := *firstFlag; seed < *firstFlag+*seedsFlag; seed++ {
		t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) {
			rnd := rand.New(rand.NewPCG(seed, 5))
			s := &shape{rnd: rnd, copies: []int{1, 2, 3, 3, 3, 4, 5}[rnd.IntN(7)], zones: rnd.IntN(4), stored: rnd.IntN(3), roles: map[int]role{}}
			s.keep = []time.Duration{0, 0, time.Second, 2 * time.Second}[rnd.IntN(4)]
			t.Logf("%d copies, %d zones, %d of 2 nodes with a store, tombstones stay for %v", s.copies, s.zones, s.stored, cmp.Or(s.keep, 10*time.Minute))
			run(t, 3, s.config, s.play)
		})
	}
}

const rebuildAfter = 3 * time.Second

type role struct {
	zone  string
	guest bool          // it lacks the service
	disk  *store.Memory // nil = in memory
}

// shape is the cluster of one scenario.
type shape struct {
	kit
	rnd                   *rand.Rand
	copies, zones, stored int
	keep                  time.Duration // how long tombstones stay; 0 = longer than the scenario
	roles                 map[int]role  // of the nodes that run
	apart                 *ledger       // what nodes write while they are cut off
	abandoned             bool          // a store has gone without a hand-off, and the scenario did not wait for its replacement
}

func (s *shape) draw(i int) role {
	r := role{guest: i > 3 && s.rnd.IntN(6) == 0}
	if s.zones > 0 {
		r.zone = fmt.Sprint("z", s.rnd.IntN(s.zones))
	}
	if s.rnd.IntN(2) < s.stored && !r.guest {
		r.disk = &store.Memory{}
	}
	return r
}

func (s *shape) config(i int) clusterd.Config {
	if _, ok := s.roles[i]; !ok {
		s.roles[i] = s.draw(i)
	}
	r, cfg := s.roles[i], ring.WithGCGrace(ring.Config{Replicas: s.copies, Expect: 3, Rebuild: rebuildAfter}, s.keep)
	timing := engine.Fast()
	if r.guest {
		return clusterd.Config{Timing: timing, Zone: r.zone}
	}
	if r.disk != nil {
		cfg.Store = r.disk
	}
	return clusterd.Config{Timing: timing, Zone: r.zone, Services: []clusterd.Service{ring.Host(cfg)}}
}

// nodes are those that run, with the guests or without.
func (s *shape) nodes(guests bool) (list []int) {
	for i := range s.Len() {
		if r, ok := s.roles[i+1]; ok && (guests || !r.guest) {
			list = append(list, i+1)
		}
	}
	return list
}

// other is a node but the first, which is the others' seed and the user's.
func (s *shape) other() int {
	list := s.nodes(true)
	return list[1+s.rnd.IntN(len(list)-1)]
}

func (s *shape) play(k kit) {
	s.kit = k
	s.rest()
	table := func(name, partition string) *ledger { return newLedger(k.T, s.rnd.Uint64(), name, partition) }
	u := &user{kit: k, node: k.Node(1), plain: table("plain", ""), parted: table("parted", "p"), decided: table("decided", ""), merged: table("merged", "")}
	u.merged.merges = true
	s.apart = table("apart", "")
	ctx, stop := context.WithCancel(k.T.Context())
	var wg sync.WaitGroup
	wg.Go(func() { u.work(ctx) })
	defer wg.Wait()
	defer stop()
	for range 6 {
		s.change()
		time.Sleep(time.Duration(s.rnd.IntN(3)) * 300 * time.Millisecond)
	}
	stop()
	wg.Wait()
	time.Sleep(rebuildAfter)
	s.rest()
	hosts := s.nodes(false)
	u.check(hosts[len(hosts)-1])
	s.handedOff()
	s.collected(u)
	hosts = s.nodes(false) // collected may add nodes
	zones := map[string]bool{}
	for _, i := range hosts {
		zones[s.roles[i].zone] = true
	}
	for _, i := range hosts {
		for key := 0; key < 20 && (len(zones) == s.copies || len(zones) == 2 && s.copies > 2); key++ {
			k.put(i, fmt.Sprint("local", key), "x", ring.LocalQuorum) // each zone has a copy
		}
	}
}

func (s *shape) change() {
	if len(s.nodes(true)) < 3 {
		s.add()
	}
	i := s.other()
	// Most copies of each key are left without this node, and another node can take its place.
	spare := s.roles[i].guest || s.copies >= 3 && len(s.nodes(false)) > s.copies
	switch r, what := s.roles[i], s.rnd.IntN(12); {
	case what < 2 && len(s.roles) < 7:
		s.add()
		s.add()
	case what < 4 && (r.disk == nil || spare):
		if s.stored > 0 {
			s.handedOff() // a store is expected back
		}
		if j := s.other(); r.disk == nil && s.roles[j].disk == nil || spare && s.copies >= 3 && len(s.nodes(false)) > s.copies+1 {
			s.leave(i, j)
		} else {
			s.leave(i)
		}
	case what == 4 && r.disk != nil:
		r.zone = s.draw(i).zone
		s.T.Logf("node %d restarts in zone %q", i, r.zone)
		s.Kill(i)
		r.disk.Crash()
		s.roles[i] = r
		s.Restart(i)
	case what == 5 && spare:
		s.rest()
		s.handedOff()
		s.T.Logf("node %d is lost", i)
		s.Kill(i)
		delete(s.roles, i)
		s.rest()
	case what == 6 && s.copies >= 3 && len(s.nodes(false)) >= 3 && (spare || r.disk == nil):
		s.rest()
		s.handedOff()
		s.Kill(i)
		s.roles[i], s.abandoned = s.draw(0), true
		s.T.Logf("node %d restarts empty, with a store: %t", i, s.roles[i].disk != nil)
		s.Restart(i)
	case what == 7, what == 10:
		s.cut(i)
	case what == 11 && r.disk != nil:
		s.T.Logf("node %d is away with its store", i)
		s.Kill(i)
		r.disk.Crash()
		time.Sleep(rebuildAfter + 8*time.Second)
		s.Restart(i)
	case what == 8:
		s.leave(i)
		s.T.Logf("node %d comes back", i)
		s.roles[i] = r
		s.Restart(i)
	case len(s.roles) < 7:
		s.add()
	}
}

// cut has a node write while it is cut off. Its packets may wait in its inbox until it has joined again.
func (s *shape) cut(i int) {
	d, host := time.Duration(1+s.rnd.IntN(12))*time.Second, !s.roles[i].guest
	s.T.Logf("node %d is cut off for %v", i, d)
	if host {
		s.Eventually("it knows the ring", func() bool { return s.Node(i).Healthy() == nil })
	}
	held, back := host && s.rnd.IntN(3) == 0, make(chan struct{})
	defer close(back)
	if held {
		s.T.Log("its inbox waits")
		ring.Hold(s.Node(i), back)
		time.Sleep(time.Second)
	}
	s.Split([]int{i}, slices.DeleteFunc(s.nodes(true), func(j int) bool { return j == i }))
	time.Sleep(d)
	for n := 0; n < 6 && host && !held; n++ {
		ctx, cancel := context.WithTimeout(s.T.Context(), 200*time.Millisecond)
		s.apart.write(ctx, s.Node(i), []ring.Level{ring.Any, ring.Any, ring.One}[n%3], s.keep == 0)
		cancel()
	}
	s.HealAll()
	s.Settle()
}

// handedOff waits until all copies have what nodes wrote while they were cut off.
func (s *shape) handedOff() {
	s.T.Helper()
	for began := time.Now(); s.apart.writes > 0; time.Sleep(time.Second) {
		wrong := s.apart.scan(s.Node(1), ring.Quorum)
		if wrong == "" {
			return
		}
		if time.Since(began) > 20*time.Second {
			s.T.Fatal(wrong)
		}
	}
}

// collected waits until the copies have nothing but the rows that are left for good.
func (s *shape) collected(u *user) {
	if s.keep == 0 {
		return
	}
	s.replaceAbsent()
	time.Sleep(longestLife)
	hosts, got, want := s.nodes(false), 0, 0
	for _, table := range []string{"plain", "parted", "decided", "merged", "apart", "carts", "words"} {
		for range ring.NewTable[*wrapperspb.StringValue](table).At(s.Node(1)).Scan(s.T.Context()) {
			want += min(s.copies, len(hosts))
		}
	}
	for began := time.Now(); time.Since(began) < 20*time.Second; time.Sleep(time.Second) {
		got = 0
		for _, i := range hosts {
			st, _ := ring.StatusOf(s.Node(i))
			got += st.Entries
		}
		if got == want {
			u.check(1)
			return
		}
	}
	s.T.Errorf("all copies have %d entries, want %d", got, want)
}

// replaceAbsent adds nodes while a range has an absent replica and no node is free to replace it. Such a
// range keeps its tombstones, because a purge needs the votes of all replicas.
func (s *shape) replaceAbsent() {
	for s.abandoned && len(s.nodes(false)) < s.copies && s.hasAbsentReplica() {
		s.add()
		s.rest()
	}
}

// hasAbsentReplica reports whether some range has too few replicas present for a read at All.
func (s *shape) hasAbsentReplica() bool {
	for _, err := range words.At(s.Node(1)).Scan(s.T.Context(), ring.All) {
		if errors.Is(err, ring.ErrTooFew) {
			return true
		}
	}
	return false
}

func (s *shape) add() {
	i := s.Add()
	r := s.roles[i]
	s.T.Logf("node %d has joined: zone %q, guest %t, store %t", i, r.zone, r.guest, r.disk != nil)
}

// leave has nodes leave at one time.
func (s *shape) leave(nodes ...int) {
	var wg sync.WaitGroup
	for _, i := range slices.Compact(nodes) {
		s.T.Logf("node %d leaves, of %v; store %t", i, nodes, s.roles[i].disk != nil)
		s.abandoned = s.abandoned || s.roles[i].disk != nil
		delete(s.roles, i)
		wg.Go(func() {
			began := time.Now()
			if err := s.Node(i).Leave(s.T.Context()); err != nil {
				s.T.Errorf("node %d has left after %v with %v", i, time.Since(began), err)
			}
		})
	}
	wg.Wait()
}

// rest waits until each range has had all its copies for more than a second.
func (s *shape) rest() {
	s.T.Helper()
	for began, since := time.Now(), time.Now(); time.Since(since) < 1500*time.Millisecond; time.Sleep(100 * time.Millisecond) {
		all, ranges, busy := "", 0, 0
		for _, i := range s.nodes(false) {
			st, _ := ring.StatusOf(s.Node(i))
			all, ranges, busy = all+fmt.Sprintf("\n%d: %+v", i, st), ranges+st.Ranges, busy+st.Filling+st.Leaving+st.Missing+st.NoQuorum
		}
		if busy > 0 || ranges != 512*min(s.copies, len(s.nodes(false))) {
			since = time.Now()
		}
		if time.Since(began) > time.Minute {
			s.T.Fatal("the ring does not come to rest:", all)
		}
	}
}

// user writes and reads in all ways, and notes what was acknowledged.
type user struct {
	kit
	node                           *clusterd.Node
	plain, parted, decided, merged *ledger
	items                          []string
	changed, maybe                 int
}

func (u *user) work(until context.Context) {
	for n := 0; until.Err() == nil && !u.T.Failed(); n++ {
		ctx, cancel := context.WithTimeout(u.T.Context(), time.Second)
		value := fmt.Sprint("v", n)
		u.plain.write(ctx, u.node, ring.Quorum, true)
		u.parted.write(ctx, u.node, ring.Quorum, true)
		u.merged.write(ctx, u.node, ring.Quorum, true)
		u.decided.change(ctx, u.node)
		if u.parted.rows(ctx, u.node); n%4 == 3 {
			u.plain.page(ctx, u.node)
		}
		if carts.At(u.node).Put(ctx, "cart", wrapperspb.String(value)) == nil {
			u.items = append(u.items, value)
		}
		if err := words.At(u.node).Change(ctx, "count", appendX); err == nil {
			u.changed++
		} else if errors.Is(err, ring.ErrUnknownOutcome) {
			u.maybe++
		}
		cancel()
		time.Sleep(100 * time.Millisecond)
	}
}

func (u *user) check(node int) {
	for _, l := range []*ledger{u.plain, u.parted, u.decided, u.merged} {
		if wrong := l.scan(u.Node(node), ring.Quorum); wrong != "" {
			u.T.Error(wrong)
		}
	}
	cart, _, err := carts.At(u.Node(node)).Get(u.T.Context(), "cart")
	has := strings.Fields(cart.GetValue())
	if lost := slices.DeleteFunc(slices.Clone(u.items), func(item string) bool { return slices.Contains(has, item) }); err != nil || len(lost) > 0 {
		u.T.Errorf("the cart lacks %q, %v", lost, err)
	}
	count, _, err := words.At(u.Node(node)).Get(u.T.Context(), "count")
	if n := len(count.GetValue()); err != nil || n < u.changed || n > u.changed+u.maybe {
		u.T.Errorf("got %d changes, %v; want %d, and up to %d more", n, err, u.changed, u.maybe)
	}
}
