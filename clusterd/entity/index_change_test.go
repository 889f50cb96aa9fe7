package entity_test

import (
	"fmt"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/slots"
	"github.com/pando-go/pando/clusterd/store"
)

// markedCards is a version of cards whose converter changes their entries.
var markedCards = []entity.KindOption{entity.Version(2), entity.ReadVersion(1, func(from, to *card) { *to = *from; to.Label += "!" })}

func (b *board) fill(cards int, with card) {
	for i := range cards {
		b.set(fmt.Sprint(i), with)
	}
}

func (b *board) wantCount(want int) {
	b.Helper()
	got, err := b.list(b.soon(), "g", entity.Span[string]{})
	b.must(err)
	equal(b, "listed cards", len(got), want)
}

func TestIndexFollowsANewVersionAndItsRollback(t *testing.T) {
	onShard(t, func(s *shard) {
		b := deployBoard(s, "all")
		b.set("a", card{Group: "g"})
		b.wantList("g", "a")
		deployBoard(s, "all", markedCards...).wantList("g", "a!")
		deployBoard(s, "all").wantList("g", "a")
		advance(time.Minute)
		b = deployBoard(s, "all")
		advance(2 * time.Hour)
		equal(s, "entries computed after a plain restart", b.entries.Load(), 0)
		s.wantFindings("")
	})
}

// deployRows deploys an index of cards with any type of row, and returns its first page.
func deployRows[V comparable](s *shard, row V) string {
	b := newBoard(&s.user, "")
	index := entity.NewIndex[V](b.kind, "all")
	s.restart(0, append(b.handlers, index.Handle(func(string, *card) (string, string, V) { return "g", "", row }))...)
	advance(time.Second)
	return fmt.Sprint(index.List.Call(s.soon(), s, "g", entity.Span[string]{}))
}

func TestIndexFillsAFieldThatItsRowsGain(t *testing.T) {
	onShard(t, func(s *shard) {
		deployBoard(s, "").set("a", card{Label: "x"})
		equal(s, "first rows", deployRows(s, struct{ A int }{1}), "[{ a {1}}] <nil>")
		equal(s, "wider rows", deployRows(s, struct{ A, B int }{1, 2}), "[{ a {1 2}}] <nil>")
	})
}

func TestIndexReturnsToSkippedEntities(t *testing.T) {
	for _, cards := range []int{3, 100} { // a shard remembers fewer than 100 IDs
		onShard(t, func(s *shard) {
			deployBoard(s, "").fill(cards, card{Group: "g"})
			deployBoard(s, "all", entity.Version(2)).wantCount(0)
			s.move()
			s.wantFindings("index_incomplete")
			b := deployBoard(s, "all", markedCards...)
			advance(5 * time.Second)
			b.wantCount(cards)
			s.wantFindings("")
		})
	}
}

func TestIndexServesAndReportsWithoutARefusedEntity(t *testing.T) {
	onShard(t, func(s *shard) {
		deployBoard(s, "").fill(3, card{Group: "g"})
		s.plant(&durablepb.Change{Kind: "typed:card", Id: "1", Replace: true, State: []byte("\x02{}")})
		b := deployBoard(s, "all")
		advance(20 * time.Second)
		b.wantRefusal(retryable, "being built")
		advance(20 * time.Second)
		b.wantList("g", "0 2")
		advance(15 * time.Minute)
		s.wantOverdue(`skipped entities.*"1".*has version 2`)
		equal(s, "computed entries", b.entries.Load(), 2)
		s.must(b.kind.Delete(s.soon(), s, "1"))
		advance(2 * time.Minute)
		s.wantOverdue()
	})
}

func TestIndexAddsABusyEntityLater(t *testing.T) {
	onShard(t, func(s *shard) {
		deployBoard(s, "").fill(3, card{Group: "g"})
		b := newBoard(&s.user, "all")
		s.restartWith(func(b *backend) { b.intercept = func(m message) bool { return m.id == "1" } }, b.handlers...)
		advance(time.Minute)
		b.wantList("g", "0 2")
		s.wantFindings("index_incomplete")
		s.set(func() { s.intercept = nil })
		advance(time.Minute)
		b.wantList("g", "0 1 2")
		s.wantFindings("")
	})
}

func TestIndexSkipsNothingDuringAnOutage(t *testing.T) {
	onShard(t, func(s *shard) {
		deployBoard(s, "").set("a", card{Group: "slow"})
		b := deployBoard(s, "all")
		s.pauseCommits()
		advance(5 * time.Minute)
		s.wantFindings("")
		s.resumeCommits()
		b.wantList("slow", "a")
	})
}

func TestIndexServesAndWaitsWhileVersionsDiffer(t *testing.T) {
	onShard(t, func(s *shard) {
		deployBoard(s, "all").set("a", card{Group: "g"})
		b := newBoard(&s.user, "all", markedCards...)
		s.restartWith(func(b *backend) { b.upgrading = true }, b.handlers...)
		advance(11 * time.Minute)
		b.wantList("g", "a")
		s.wantOverdue("waiting for all nodes to run the same program")
		s.set(func() { s.upgrading = false })
		advance(time.Minute)
		b.wantList("g", "a!")
		s.wantOverdue()
	})
}

func TestIndexCatchesUpOnceInARollingDeployment(t *testing.T) {
	var disks [4]store.Memory
	older, newer := newBoard(nil, "all"), newBoard(nil, "all", markedCards...)
	programs := []*board{1: older, older, older}
	onCluster(t, 3, func(i int) clusterd.Config { return hostOn(&disks[i], programs[i].handlers) }, func(c *cluster) {
		upgrade := func(i int) {
			programs[i] = newer
			c.must(c.Node(i).Close())
			c.Restart(i)
			c.awaitHealthy(i)
		}
		id := typed.ShardEntity(0, 2)
		older.user = &c.user
		older.set(id, card{Group: id})
		advance(5 * time.Second)
		older.entries.Store(0)
		upgrade(1)
		newer.user = &user{c.T, c.Node(1)}
		move := func(id string, node int) {
			c.Eventually("the shard moves", func() bool { return durable.Transfer(c.soon(), c.Node(1), slots.Of(id), c.Address(node)) == nil })
		}
		move(typed.ShardEntity(1, 2), 1)
		for _, node := range []int{1, 2, 1, 3} {
			move(id, node)
			advance(3 * time.Second)
			_, err := newer.list(c.soon(), id, entity.Span[string]{})
			c.must(err)
		}
		upgrade(2)
		upgrade(3)
		advance(5 * time.Second)
		newer.wantList(id, id+"!")
		equal(c, "entries that the old program has computed", older.entries.Load(), 0)
	})
}

// A release that records no declarations keeps those that it finds, although its program may differ. It marks
// each note that it does not know as undeclared.
func TestIndexIsCheckedAfterAnEarlierReleaseHasServed(t *testing.T) {
	onShard(t, func(s *shard) {
		b := deployBoard(s, "all")
		b.set("a", card{Group: "g"})
		b.wantList("g", "a")
		key, notes := shardstate.Key{Kind: typed.ShardKind, ID: "{" + typed.ShardEntity(0, 1) + "}notes"}, new(durablepb.Notes)
		s.must(proto.Unmarshal(s.state.Get(key).State[1:], notes))
		for index, p := range notes.Indexes {
			if index != "typed:pando.index.card.all" {
				p.Phase = durablepb.IndexProgress_UNDECLARED
			}
		}
		sent := s.state.LastSent()
		s.plant(&durablepb.Change{Kind: key.Kind, Id: key.ID, Replace: true, State: append([]byte{1}, shardstate.Marshal(notes)...)})
		advance(time.Second)
		equal(s, "computed entries", b.entries.Load(), 2)
		equal(s, "last send", s.state.LastSent(), sent)
	})
}

func TestIndexIsRemovedFromEntitiesThatAnotherSkips(t *testing.T) {
	onShard(t, func(s *shard) {
		deployBoard(s, "old").set("a", card{Group: "g"})
		s.plant(&durablepb.Change{Kind: "typed:card", Id: "a", Replace: true, State: []byte("\x01{")})
		deployBoard(s, "new")
		advance(61 * time.Minute)
		equal(s, "groups of the former index", s.state.Total("typed:pando.index.card.old"), 0)
	})
}
