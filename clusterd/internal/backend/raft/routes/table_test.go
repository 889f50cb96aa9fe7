package routes

import (
	"math"
	"reflect"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/internal/backend/raft/multiraft"
)

var start = time.Unix(1, 0)

// newTable returns the table of store 1, which leads the only shard in epoch 5.
func newTable() *Table {
	t := New(1)
	t.SetAddresses(map[uint64]string{1: "a", 2: "b", 3: "c"})
	t.Merge(start, ledBy(1, 5), true)
	return t
}

func ledBy(primary, epoch uint64) []multiraft.Route {
	return []multiraft.Route{{Epoch: epoch, Index: 1, Primary: primary, Replicas: []uint64{1, 2, 3}}}
}

func TestMergeKeepsNewerRoute(t *testing.T) {
	ascending := []multiraft.Route{
		{Epoch: 1, Index: 1},
		{Epoch: 1, Index: 1, Primary: 2},
		{Epoch: 1, Index: 9},
		{Epoch: 2, Index: 1, Primary: 1},
	}
	for i := range ascending {
		for j := range ascending {
			table, first, second := New(1), ascending[i:i+1], ascending[j:j+1]
			table.Merge(start, first, false)
			changed, newer := table.Merge(start, second, false)
			if !reflect.DeepEqual(table.All()[0], ascending[max(i, j)]) ||
				reflect.DeepEqual(changed, second) != (j > i) || reflect.DeepEqual(newer, first) != (j < i) {
				t.Errorf("%v, then %v: got %v, changed %v and newer %v", first, second, table.All(), changed, newer)
			}
		}
	}
}

func TestMergeIgnoresUnknownShards(t *testing.T) {
	changed, newer := New(1).Merge(start, []multiraft.Route{{Shard: 1, Epoch: 1}, {Shard: math.MaxUint32, Epoch: 1}}, false)
	if changed != nil || newer != nil {
		t.Errorf("got changed %v and newer %v, want none", changed, newer)
	}
}

func TestForgetRestoresOwnRouteOfLeader(t *testing.T) {
	for leads, want := range map[bool]uint64{true: 5, false: 0} {
		table := newTable()
		table.Merge(start, ledBy(2, 99), false)
		if table.IssuedHere(0) {
			t.Error("another node's route counts as issued here")
		}
		table.Forget(0, leads)
		if got := table.Route(0).Epoch; got != want || table.IssuedHere(0) != leads {
			t.Errorf("leads %t: got epoch %d, issued here %t, want epoch %d", leads, got, table.IssuedHere(0), want)
		}
	}
}

func TestResolvePrefersNewerSource(t *testing.T) {
	for local, want := range map[multiraft.RoleChange][2]uint64{
		{Role: multiraft.None, Term: 6, Primary: 2}:    {5, 1},
		{Role: multiraft.Replica, Term: 4, Primary: 2}: {5, 1},
		{Role: multiraft.Replica, Term: 5}:             {5, 1},
		{Role: multiraft.Replica, Term: 5, Primary: 2}: {5, 2},
		{Role: multiraft.Learner, Term: 6}:             {5, 1},
		{Role: multiraft.Learner, Term: 6, Primary: 2}: {6, 2},
	} {
		if epoch, primary := newTable().Resolve(0, local); [2]uint64{epoch, primary} != want {
			t.Errorf("%+v: got epoch %d and primary %d, want %v", local, epoch, primary, want)
		}
	}
}

func TestDescribe(t *testing.T) {
	type step = func(*Table)
	depose := func(t *Table) { t.SetLeading(start, 0, 1, false) }
	reelect := func(t *Table) { t.SetLeading(start, 0, 1, true) }
	electB := func(t *Table) { t.Merge(start, ledBy(2, 6), false) }
	planA := func(t *Table) { t.SetPlannedPrimary(0, 1) }
	newView := func(t *Table) { t.SetAddresses(t.addresses) }
	targetC := func(t *Table) { t.SetTarget(0, 3) }
	forget := func(t *Table) { t.Forget(0, false) }
	for name, c := range map[string]struct {
		steps                    []step
		after                    time.Duration
		primary, to              string
		replicas, withoutPrimary int
	}{
		"as planned":              {[]step{planA, targetC}, 0, "a", "", 2, 0},
		"election":                {[]step{depose}, NoPrimaryGrace - 1, "a", "", 2, 0},
		"no successor":            {[]step{depose}, NoPrimaryGrace, "", "", 3, 1},
		"reelected":               {[]step{depose, reelect}, time.Hour, "a", "", 2, 0},
		"successor":               {[]step{depose, electB}, time.Hour, "b", "", 2, 0},
		"successor known earlier": {[]step{electB, depose}, time.Hour, "b", "", 2, 0},
		"move":                    {[]step{electB, planA}, 0, "b", "a", 2, 0},
		"failover":                {[]step{planA, electB}, 0, "b", "", 2, 0},
		"old failover":            {[]step{planA, electB}, NoPrimaryGrace, "b", "a", 2, 0},
		"failover, then new view": {[]step{planA, electB, newView}, 0, "b", "a", 2, 0},
		"no route":                {[]step{forget, targetC}, 0, "c", "", 0, 1},
	} {
		table, now := newTable(), start.Add(c.after)
		for _, do := range c.steps {
			do(table)
		}
		if got := table.Describe(now, 0); got.Primary != c.primary || got.To != c.to || len(got.Replicas) != c.replicas {
			t.Errorf("%s: got %+v, want primary %q, a move to %q and %d replicas", name, got, c.primary, c.to, c.replicas)
		}
		if got := table.CountWithoutPrimary(now, []uint64{1, 2, 3}); got != c.withoutPrimary {
			t.Errorf("%s: got %d shards without a primary, want %d", name, got, c.withoutPrimary)
		}
	}
}
