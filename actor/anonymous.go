package actor

import (
	"sync"

	pa "github.com/asynkron/protoactor-go/actor"
)

// anonymousShards is the number of lock shards, a power of two.
const anonymousShards = 64

// anonymousSet lists the anonymous actors of a system. Entering protoactor's registry costs more
// than all the rest of a spawn, since its many maps are rarely in the cache. An actor cannot be
// looked up before its id is known, so it enters the registry when its PID is first asked for.
// Many actors stop before that.
type anonymousSet struct {
	shards [anonymousShards]anonymousShard
}

type anonymousShard struct {
	mu    sync.Mutex
	cells []*core // indexed by core.anonIndex
	_     [32]byte
}

func (r *anonymousSet) shard(c *core) *anonymousShard { return &r.shards[c.num%anonymousShards] }

func (r *anonymousSet) add(c *core) {
	sh := r.shard(c)
	sh.mu.Lock()
	defer sh.mu.Unlock()
	c.anonIndex = uint32(len(sh.cells))
	sh.cells = append(sh.cells, c)
}

// publishPID sets and registers the actor's PID, unless it has one, and returns the PID in use.
func (r *anonymousSet) publishPID(c *core, pid *pa.PID) *pa.PID {
	sh := r.shard(c)
	sh.mu.Lock()
	defer sh.mu.Unlock()
	if known := c.pid.Load(); known != nil {
		return known
	}
	if !c.dead.Load() {
		c.sys.registerID(pid.Id, c)
	}
	c.pid.Store(pid)
	return pid
}

// remove takes an actor that ends off the list, and out of the registry.
func (r *anonymousSet) remove(c *core) {
	sh := r.shard(c)
	sh.mu.Lock()
	defer sh.mu.Unlock()
	if pid := c.pid.Load(); pid != nil {
		c.sys.unregisterID(pid.Id)
	}
	c.dead.Store(true)
	last := len(sh.cells) - 1
	moved := sh.cells[last]
	sh.cells[c.anonIndex], moved.anonIndex = moved, c.anonIndex
	sh.cells[last] = nil
	sh.cells = sh.cells[:last]
	if last < cap(sh.cells)/4 && last >= anonymousShards {
		sh.cells = append(make([]*core, 0, 2*last), sh.cells...)
	}
}

// each calls f for all, under a lock.
func (r *anonymousSet) each(f func(*core)) {
	for i := range r.shards {
		sh := &r.shards[i]
		sh.mu.Lock()
		for _, c := range sh.cells {
			f(c)
		}
		sh.mu.Unlock()
	}
}
