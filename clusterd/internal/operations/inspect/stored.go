package inspect

import (
	"cmp"
	"slices"
	"time"
)

// Coverage says how many durable shards a listing includes.
type Coverage struct {
	Shards int `json:"shards"`
	Read   int `json:"read"`
}

// Merge adds the shards that another node has read.
func (c *Coverage) Merge(other Coverage) {
	c.Shards, c.Read = max(c.Shards, other.Shards), c.Read+other.Read
}

// Unread returns the number of shards that are not included.
func (c Coverage) Unread() int { return max(c.Shards-c.Read, 0) }

// Projections is the response to GET /projections.
type Projections struct {
	Projections []Projection `json:"projections"`
}

// Projection is the progress of a projection in all shards.
type Projection struct {
	Name   string  `json:"name"`
	Status string  `json:"status"` // "running", "building", "paused", "stopped" or "dropped"
	Behind uint64  `json:"behind"` // events
	Lag    float64 `json:"lag_seconds"`
	Error  string  `json:"error,omitempty"` // only with the token
	// Failing holds at most one record per shard, and at most MaxFailing in all. It needs the token.
	Failing []FailingRecord `json:"failing,omitempty"`
	// Missed describes what the results may lack until the projection is rebuilt.
	Missed []string `json:"missed,omitempty"`
}

// MaxFailing is the number of failing records that a response has for one projection.
const MaxFailing = 100

// FailingRecord is an event or a state at which a projection has stopped.
type FailingRecord struct {
	Kind    string `json:"kind"`
	ID      string `json:"id"`
	Event   string `json:"event,omitempty"` // empty for a state
	Number  uint64 `json:"number"`
	Crashed bool   `json:"crashed,omitempty"` // it is not retried until an operator resumes the projection
	Error   string `json:"error,omitempty"`
}

// MaxParked is the number of parked sends in one response.
const MaxParked = 100

// ParkedSends is the response to GET /parked.
type ParkedSends struct {
	Total    int          `json:"total"`
	Sends    []ParkedSend `json:"sends"` // the oldest ones, oldest first
	Coverage Coverage     `json:"coverage"`
	Missing  []Missing    `json:"missing,omitempty"`
}

// ParkedSend is a failed send that waits for an operator.
type ParkedSend struct {
	ID      string    `json:"id"` // sorts by time
	Shard   int       `json:"shard"`
	From    Ref       `json:"from"`
	To      Ref       `json:"to"`
	Method  string    `json:"method"`
	Request Value     `json:"request"`
	Error   string    `json:"error"`
	Since   time.Time `json:"since"`
}

// Merge adds the sends of another shard or node.
func (p *ParkedSends) Merge(other ParkedSends) {
	all := append(append([]ParkedSend{}, p.Sends...), other.Sends...)
	slices.SortFunc(all, func(a, b ParkedSend) int { return cmp.Compare(a.ID, b.ID) })
	p.Sends, p.Total = all[:min(len(all), MaxParked)], p.Total+other.Total
	p.Coverage.Merge(other.Coverage)
}

// StoredTypes is the response to GET /types.
type StoredTypes struct {
	Types    []StoredType `json:"types"`
	Coverage Coverage     `json:"coverage"`
	Missing  []Missing    `json:"missing,omitempty"`
}

// StoredType is a name that stored data refers to, and that the program must therefore keep.
type StoredType struct {
	Kind string `json:"kind"`
	// Name is "version N", "method NAME", "event NAME" or "map NAME" for a typed kind, and
	// "state" or "message NAME" otherwise.
	Name string `json:"name"`
	// UnknownOn lists the nodes that serve such data, but whose program lacks the name.
	UnknownOn []string `json:"unknown_on,omitempty"`
}

// Add inserts a type in order, or merges it with its equal.
func (s *StoredTypes) Add(t StoredType) {
	i, found := slices.BinarySearchFunc(s.Types, t, func(a, b StoredType) int {
		return cmp.Or(cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Name, b.Name))
	})
	if !found {
		s.Types = slices.Insert(s.Types, i, t)
		return
	}
	s.Types[i].UnknownOn = slices.Compact(append(s.Types[i].UnknownOn, t.UnknownOn...))
}
