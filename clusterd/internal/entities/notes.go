package entities

import (
	"strings"
	"sync"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/index"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

const notesSuffix, notesVersion = "}notes", 1

// notes stores what a primary has to tell its successors. They are the state of an entity of
// typed.ShardKind, so backends and backups need not know about them. It is safe for concurrent use.
type notes struct {
	shard  *shard
	key    shardstate.Key
	posted *workQueue

	mu    sync.Mutex
	value durablepb.Notes
	// writing is closed when the write in progress is committed, and next when the following one is. Each
	// is nil if there is no such write. Any number of changes share the next write.
	writing, next chan struct{}
}

func newNotes(s *shard, posted *workQueue) *notes {
	id := "{" + typed.ShardEntity(s.index, s.rt.cfg.Shards) + notesSuffix
	return &notes{shard: s, key: shardstate.Key{Kind: typed.ShardKind, ID: id}, posted: posted}
}

// mayBeStored reports whether an entity can have a record.
func mayBeStored(key shardstate.Key) bool {
	return key.Kind != typed.ShardKind || strings.HasSuffix(key.ID, notesSuffix)
}

// load reads the stored notes, and passes them to done on the shard actor. Damaged notes count as none.
func (n *notes) load(done func(*durablepb.Notes)) {
	n.inTurn(func(t *typed.Turn) {
		stored := new(durablepb.Notes)
		if _, data := shardstate.SplitState(t.Record.State); proto.Unmarshal(data, stored) != nil {
			stored.Reset()
		}
		n.update(func(v *durablepb.Notes) bool { proto.Merge(v, stored); return false })
		done(stored)
	})
}

// update calls change with exclusive access to the notes, and stores them if it returns true. The result is
// closed when all changes so far are committed. It is nil if they already are.
func (n *notes) update(change func(*durablepb.Notes) bool) <-chan struct{} {
	n.mu.Lock()
	defer n.mu.Unlock()
	if change(&n.value) && n.next == nil {
		n.next = make(chan struct{})
		if n.writing == nil {
			n.inTurn(n.write)
		}
	}
	if n.next != nil {
		return n.next
	}
	return n.writing
}

// writable reports whether notes can be stored. If not, they last only for this run, because the work that
// waits for them may be what frees the disk.
func (n *notes) writable() bool {
	capacity := n.shard.capacity()
	return !capacity.Critical && !capacity.Unwritable
}

// write is repeated if the shard refuses the turn.
func (n *notes) write(t *typed.Turn) {
	writable := n.writable()
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.writing == nil {
		n.writing, n.next = n.next, nil
	}
	t.UsesReserve, t.AfterCommit = true, []func(){n.committed}
	switch data := shardstate.Marshal(&n.value); {
	case !writable:
	case len(data) == 0:
		t.Delete()
	default:
		t.SetState(notesVersion, data)
	}
}

func (n *notes) committed() {
	n.mu.Lock()
	defer n.mu.Unlock()
	close(n.writing)
	n.writing = nil
	if n.next != nil {
		n.inTurn(n.write)
	}
}

func (n *notes) inTurn(do func(*typed.Turn)) { n.posted.push(postedTurn{n.key, internalTurn{do: do}}) }

// newIndexer returns the indexer of a run, which keeps its progress in the notes.
func newIndexer(r *run, n *notes, posted *workQueue) *index.Indexer {
	return r.rt.indexes.NewIndexer(r.ctx, index.Shard{
		Number: r.shard.index, State: r.state, Delays: r.delays, UpdateNotes: n.update, Writable: n.writable,
		ConfirmSends: func() { posted.post(r.log.ConfirmDeferred) },
	})
}
