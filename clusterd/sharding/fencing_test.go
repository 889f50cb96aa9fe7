package sharding_test

import (
	"errors"
	"log/slog"
	"sync"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/sharding"
)

var errFenced = errors.New("another writer has taken over")

// ledger is a database row with a total, which a singleton caches and increments.
type ledger struct {
	byTerm bool // it refuses lower terms, instead of all but the last token that it issued

	mu              sync.Mutex
	term            string
	token, total    int64
	writes, refused int64
	acquireDelay    time.Duration // of the next acquire
}

func (l *ledger) acquire() (token, total int64) {
	l.mu.Lock()
	delay := l.acquireDelay
	l.acquireDelay = 0
	l.mu.Unlock()
	time.Sleep(delay)
	l.mu.Lock()
	defer l.mu.Unlock()
	l.token++
	return l.token, l.total
}

func (l *ledger) write(term string, token, total int64) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.byTerm && term < l.term || !l.byTerm && token != l.token {
		l.refused++
		return errFenced
	}
	l.term, l.total = term, total
	l.writes++
	return nil
}

// accountant follows the fencing recipe of the manual.
type accountant struct {
	db           *ledger
	token, total int64
}

func (a *accountant) Started(*actor.Context[*number]) error {
	a.token, a.total = a.db.acquire()
	return nil
}

// Receive increments the total after m seconds, or stops the entity if m is negative.
func (a *accountant) Receive(c *actor.Context[*number], m *number) error {
	if m.Value < 0 {
		c.Stop()
		return nil
	}
	time.Sleep(time.Duration(m.Value) * time.Second)
	if err := a.db.write(sharding.Term(c), a.token, a.total+1); err != nil {
		return err
	}
	a.total++
	c.Reply(wrapperspb.Int64(a.total))
	return nil
}

// accounting is three nodes with an accountant.
type accounting struct {
	*clustertest.Kit
	kind   actor.Kind[*number]
	home   int
	others []int
}

func runAccounting(t *testing.T, db *ledger, f func(a accounting)) {
	kind := actor.NewKind("accountant", func(string) actor.Behavior[*number] { return &accountant{db: db} })
	clustertest.Run(t, 3, func(int) clusterd.Config {
		return clusterd.Config{Logger: slog.New(slog.DiscardHandler), Services: []clusterd.Service{sharding.Singleton(kind)}}
	}, func(k *clustertest.Kit) {
		time.Sleep(10 * time.Second)
		a := accounting{Kit: k, kind: kind}
		for i := 1; i <= 3; i++ {
			if sharding.Locate(k.Node(i), kind.Name, sharding.SingletonID).Local {
				a.home = i
			} else {
				a.others = append(a.others, i)
			}
		}
		f(a)
	})
}

func (a accounting) ref(node int) actor.Ref[*number] {
	return sharding.Ref(a.Node(node), a.kind, sharding.SingletonID)
}

// increment asks five times from a node and returns how often that succeeded.
func (a accounting) increment(node int) (ok int) {
	for range 5 {
		if _, err := actor.Ask[*number](a.T.Context(), a.ref(node).With(new(number)).Within(time.Minute)); err == nil {
			ok++
		}
	}
	return ok
}

// splitAndMerge makes one node a second cluster, writes from both, and lets the larger one absorb it.
func (a accounting) splitAndMerge() {
	minority := a.others[1]
	a.Split([]int{a.home, a.others[0]}, []int{minority})
	time.Sleep(15 * time.Second)
	if err := a.Node(minority).Recover(a.T.Context()); err != nil {
		a.T.Fatal(err)
	}
	a.SettleAmong(minority)
	for range 2 {
		a.increment(a.home)
		if a.increment(minority) == 0 {
			a.T.Fatal("the second cluster cannot write")
		}
	}
	a.HealAll()
	a.Eventually("the clusters find each other", func() bool { _, found := a.Node(minority).OtherCluster(); return found })
	if err := a.Node(minority).Yield(a.T.Context()); err != nil {
		a.T.Fatal(err)
	}
	a.Settle()
	time.Sleep(10 * time.Second)
}

func (l *ledger) wantNoLostUpdate(t *testing.T) {
	t.Helper()
	if l.total != l.writes || l.refused == 0 {
		t.Errorf("total %d after %d increments and %d refusals; want no increment lost, and a refusal", l.total, l.writes, l.refused)
	}
}

// This is why the manual does not recommend Term as a fencing token.
func TestFencingByTermLocksOutTheSurvivorOfAMerge(t *testing.T) {
	runAccounting(t, &ledger{byTerm: true}, func(a accounting) {
		a.splitAndMerge()
		if ok := a.increment(a.home); ok != 0 {
			a.T.Errorf("%d of 5 writes succeed; want none, as the documentation of Term warns", ok)
		}
	})
}

func TestFencingByDatabaseTokenSurvivesAMerge(t *testing.T) {
	db := new(ledger)
	runAccounting(t, db, func(a accounting) {
		a.splitAndMerge()
		if ok := a.increment(a.home); ok < 4 {
			a.T.Errorf("%d of 5 writes succeed, want at least 4", ok)
		}
	})
	db.wantNoLostUpdate(t)
}

func TestFencingByDatabaseTokenSurvivesAFormerHome(t *testing.T) {
	for _, late := range []string{"write", "acquire"} {
		t.Run("late "+late, func(t *testing.T) {
			db := new(ledger)
			runAccounting(t, db, func(a accounting) {
				if late == "write" {
					a.ref(a.home).Tell(wrapperspb.Int64(20))
				} else {
					db.mu.Lock()
					db.acquireDelay = 20 * time.Second
					db.mu.Unlock()
					a.ref(a.home).Tell(wrapperspb.Int64(-1))
				}
				time.Sleep(time.Second)
				a.Split([]int{a.home}, a.others)
				a.SettleAmong(a.others...)
				before := a.increment(a.others[0])
				time.Sleep(20 * time.Second)
				if after := a.increment(a.others[0]); before != 5 || after < 4 {
					a.T.Errorf("%d and %d of 5 writes succeed before and after it, want 5 and at least 4", before, after)
				}
			})
			db.wantNoLostUpdate(t)
		})
	}
}
