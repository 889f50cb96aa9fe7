package caller

import (
	"math/rand/v2"
	"time"
)

// session numbers calls, of which it has one open at a time. A shard therefore remembers one call per
// session, and a slow call keeps no other from being forgotten.
type session struct{ id, number uint64 }

func newSession() *session { return &session{id: rand.Uint64() | 1} }

const (
	// These bound the idle sessions that a burst of concurrent calls leaves behind.
	maxShardSessions, maxSpareSessions = 64, 1 << 14

	// A session is retired after some calls. Its receipt is one row in PostgreSQL, and while an old snapshot
	// is open, each update of that row has to pass all earlier versions. The interval applies to each shard,
	// and bounds the receipts of its retired sessions.
	retireAfterCalls, retireInterval = 256, time.Second
)

// sessionPool holds idle sessions. Any session can call any shard, but leaves a receipt in each, so the pool
// returns sessions to the shards that know them. The zero value is empty. It is not safe for concurrent use.
type sessionPool struct {
	shards map[int]*shardSessions
	spare  []*session
}

type shardSessions struct {
	idle      []*session
	retiredAt time.Time
}

func (p *sessionPool) get(shard int) *session {
	idle := &p.spare
	if own := p.shards[shard]; own != nil && len(own.idle) > 0 {
		idle = &own.idle
	}
	if len(*idle) == 0 {
		return newSession()
	}
	s := (*idle)[len(*idle)-1]
	*idle = (*idle)[:len(*idle)-1]
	return s
}

func (p *sessionPool) put(shard int, s *session) {
	if p.shards == nil {
		p.shards = map[int]*shardSessions{}
	}
	if p.shards[shard] == nil {
		p.shards[shard] = new(shardSessions)
	}
	switch own := p.shards[shard]; {
	case s.number >= retireAfterCalls && time.Since(own.retiredAt) >= retireInterval:
		own.retiredAt = time.Now()
	case len(own.idle) < maxShardSessions:
		own.idle = append(own.idle, s)
	case len(p.spare) < maxSpareSessions:
		p.spare = append(p.spare, s)
	}
}
