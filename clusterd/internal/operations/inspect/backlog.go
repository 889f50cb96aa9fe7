package inspect

import (
	"cmp"
	"fmt"
	"slices"
	"time"
)

const (
	// MaxRows is the length of each ranking.
	MaxRows = 20
	// StuckAfter is how long a handler must have run to count as stuck.
	StuckAfter = 10 * time.Second
)

// Ref names an entity and the node that reports it.
type Ref struct {
	Kind string `json:"kind"`
	ID   string `json:"id"`
	Node string `json:"node,omitempty"`
}

// Name returns "kind/id".
func (r Ref) Name() string { return r.Kind + "/" + r.ID }

func (r Ref) ref() Ref { return r }

// Handler is a call of a handler that has not returned yet.
type Handler struct {
	Ref
	Method  string  `json:"method,omitempty"` // known for typed entities only
	Seconds float64 `json:"seconds"`          // a lower bound
	Queued  int     `json:"queued"`           // messages that wait behind it
	Shard   *int    `json:"shard,omitempty"`  // the durable shard that it blocks
	Stack   string  `json:"stack,omitempty"`
	// Abandoned means that the runtime no longer waits for the handler, which therefore blocks nothing.
	Abandoned bool `json:"abandoned,omitempty"`
	// Marker identifies the handler's goroutine on its own node. See package meter.
	Marker string `json:"-"`
}

// Describe returns a sentence about the handler.
func (h Handler) Describe() string { return h.DescribeAs(h.Name()) }

// DescribeAs is like Describe with another name for the entity.
func (h Handler) DescribeAs(name string) string {
	text := name + " is running " + cmp.Or(h.Method, "a handler")
	if h.Seconds >= 1 {
		text = fmt.Sprintf("%s has been in %s for %v", name, cmp.Or(h.Method, "one handler"), time.Duration(h.Seconds)*time.Second)
	}
	if h.Abandoned {
		return text + " (abandoned)"
	}
	if h.Shard != nil {
		text += fmt.Sprintf(" and blocks shard %d", *h.Shard)
	}
	return fmt.Sprintf("%s (%d waiting)", text, h.Queued)
}

// Stacks is the response to GET /stacks.
type Stacks struct {
	Stuck      []Handler `json:"stuck"`
	StuckCount int       `json:"stuck_count"`
	Abandoned  []Handler `json:"abandoned,omitempty"`
	Overdue    Overdue   `json:"overdue"`
	Missing    []Missing `json:"missing,omitempty"`
}

// Queue is the messages that wait for an entity.
type Queue struct {
	Ref
	Messages int `json:"messages"`
	// Shard is set if all durable behaviors of that shard share the queue. Ref is then its most
	// frequent receiver.
	Shard *int `json:"shard,omitempty"`
}

// Describe names the queue's receivers.
func (q Queue) Describe() string {
	if q.Shard != nil {
		return fmt.Sprintf("shard %d, including %s", *q.Shard, q.Name())
	}
	return q.Name()
}

// Backlog is the work that entities have not finished.
type Backlog struct {
	Stuck      []Handler `json:"stuck"` // longest first
	StuckCount int       `json:"stuck_count"`
	Abandoned  []Handler `json:"abandoned,omitempty"` // longest first
	Queues     []Queue   `json:"queues"`              // deepest first
	Queued     int       `json:"queued"`              // messages in all queues
	Parked     int       `json:"parked"`              // parked sends
}

// AddHandler adds a running handler if it is abandoned or stuck.
func (b *Backlog) AddHandler(h Handler) {
	if h.Abandoned {
		b.Abandoned = rank(b.Abandoned, h)
	} else if h.Seconds >= StuckAfter.Seconds() {
		b.StuckCount++
		b.Stuck = rank(b.Stuck, h)
	}
}

// AddQueue adds a queue unless it is empty.
func (b *Backlog) AddQueue(q Queue) {
	if q.Messages > 0 {
		b.Queued += q.Messages
		b.Queues = rank(b.Queues, q)
	}
}

// Merge adds another backlog.
func (b *Backlog) Merge(other Backlog) {
	b.Stuck, b.Queues = rank(b.Stuck, other.Stuck...), rank(b.Queues, other.Queues...)
	b.Abandoned = rank(b.Abandoned, other.Abandoned...)
	b.StuckCount += other.StuckCount
	b.Queued += other.Queued
	b.Parked += other.Parked
}

func (h Handler) score() float64 { return h.Seconds }
func (q Queue) score() float64   { return float64(q.Messages) }

type ranked interface {
	score() float64
	ref() Ref
}

// rank inserts rows into a ranking, which keeps the MaxRows highest scores. The result is never nil.
func rank[T ranked](ranking []T, rows ...T) []T {
	if ranking == nil {
		ranking = []T{}
	}
	for _, row := range rows {
		i, _ := slices.BinarySearchFunc(ranking, row, func(a, b T) int {
			return cmp.Or(cmp.Compare(b.score(), a.score()), cmp.Compare(a.ref().Kind, b.ref().Kind), cmp.Compare(a.ref().ID, b.ref().ID))
		})
		if i < MaxRows {
			ranking = slices.Insert(ranking[:min(len(ranking), MaxRows-1)], i, row)
		}
	}
	return ranking
}
