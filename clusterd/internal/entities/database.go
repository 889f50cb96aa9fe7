package entities

import (
	"time"

	"github.com/pando-go/pando/clusterd/internal/sharding/router"
	"github.com/pando-go/pando/seedjoin/member"
)

// Database is implemented by a [Backend] that keeps its shards in an external database. It serves only typed
// kinds, and its proposals are not encoded.
type Database interface {
	// Status describes the database for operators.
	Status() StoreStatus
}

// PostgresMeta is in the metadata of the members whose [Database] is PostgreSQL.
var PostgresMeta = member.Pair{Key: "entities.external", Value: "PostgreSQL"}

// CallerMeta is in the metadata of those members without handlers, if it has room. They count as hosts that
// want no shards, so that they receive the reports of the others.
var CallerMeta = member.Pair{Key: "entities.caller", Value: "true"}

// StoreStatus is what one node knows of a [Database].
type StoreStatus struct {
	Name             string // of the database system
	Available        bool
	Shards           []ShardOwner
	Commits, Loads   router.Durations // of transactions
	Failures, Fenced uint64           // failed operations, and runs that another claim has ended
	CachedBytes      int64            // set by the runtime
}

// ShardOwner holds the addresses of the node that serves a shard and of the one that should, or "".
type ShardOwner struct {
	Primary, Planned string
	Run              uint64
}

// StoreStatus returns false unless the backend is a [Database]. rt may be nil.
func (rt *Runtime) StoreStatus() (s StoreStatus, ok bool) {
	if rt == nil {
		return s, false
	}
	db, ok := rt.backend.(Database)
	if ok {
		s = db.Status()
		s.CachedBytes = rt.caches.Bytes() + rt.itemCaches.Bytes()
	}
	return s, ok
}

// CachedEntities returns how many entities of a kind are in this node's memory.
func (rt *Runtime) CachedEntities(kind string) (total int) {
	for shard := range rt.cfg.Shards {
		if state := rt.backend.State(shard); state != nil {
			total += state.Cached(kind)
		}
	}
	return total
}

// Refuser returns a home for shards that no node can serve. It refuses calls immediately, so that their
// callers know that they had no effect.
func (rt *Runtime) Refuser() router.Home { return refuser{rt} }

type refuser struct{ rt *Runtime }

func (refuser) MayAct() bool                  { return true }
func (refuser) HasRoom(string, any, int) bool { return true }

func (r refuser) Take(kind, id string, msg any, _ time.Time) {
	r.rt.undeliverable(kind, id, msg, ErrNoPrimary)
}
