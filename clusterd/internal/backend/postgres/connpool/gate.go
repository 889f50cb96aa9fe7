package connpool

import (
	"container/list"
	"context"
	"sync"
)

// Class is the purpose of a transaction. Classes are listed in the order of their priority.
type Class int

const (
	// Lease is for short, periodic transactions. If one misses its deadline, the server counts as silent.
	Lease Class = iota
	// Write is for commits, claims and migrations.
	Write
	// Load is for the reads that writes wait for.
	Load
	// Read is for other reads, and for maintenance. It gets at most half of the connections.
	Read
	// Sink is for transactions that run the application's code. It gets at most half of the connections.
	Sink

	classes
)

// maxOvertaken is how often a class lets others go first before it takes precedence over all but Lease.
const maxOvertaken = 4

// gate divides a number of connections among the classes. The callers' deadlines bound its queues.
type gate struct {
	size int

	mu        sync.Mutex
	total     int
	inUse     [classes]int
	overtaken [classes]int
	waiting   [classes]list.List // of chan struct{}, which is closed on admission
}

// enter waits until the class may use another connection. Unless it fails, the caller must call leave.
func (g *gate) enter(ctx context.Context, class Class) error {
	admitted := make(chan struct{})
	g.mu.Lock()
	place := g.waiting[class].PushBack(admitted)
	g.admit()
	g.mu.Unlock()
	select {
	case <-admitted:
		return nil
	case <-ctx.Done():
	}
	g.mu.Lock()
	g.waiting[class].Remove(place)
	g.mu.Unlock()
	select {
	case <-admitted:
		g.leave(class)
	default:
	}
	return ctx.Err()
}

func (g *gate) leave(class Class) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.total--
	g.inUse[class]--
	g.admit()
}

func (g *gate) admit() {
	for class := g.next(); class != classes; class = g.next() {
		g.total++
		g.inUse[class]++
		g.overtaken[class] = 0
		queue := &g.waiting[class]
		close(queue.Remove(queue.Front()).(chan struct{}))
	}
}

// next chooses the class to admit, or returns classes.
func (g *gate) next() Class {
	chosen := classes
	for class := range classes {
		if g.waiting[class].Len() == 0 || !g.hasCapacity(class) {
			continue
		}
		g.overtaken[class]++
		if chosen == classes || chosen != Lease && g.overtaken[class] > max(maxOvertaken, g.overtaken[chosen]) {
			chosen = class
		}
	}
	return chosen
}

// hasCapacity keeps the last connection for leases, and for classes that have none.
func (g *gate) hasCapacity(class Class) bool {
	if class == Lease || g.inUse[class] == 0 {
		return g.total < g.size
	}
	return g.total < g.size-1 && (class < Read || g.inUse[class] < g.size/2)
}
