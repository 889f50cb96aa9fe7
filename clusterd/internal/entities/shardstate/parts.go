package shardstate

import "strings"

// Parts is a set of the things that a typed entity stores. Its undelivered sends, its unhandled feed records
// and the marks that deduplicate its calls and sends belong to its shard instead.
type Parts uint8

// The parts of an entity.
const (
	StatePart Parts = 1 << iota
	ItemsPart
	TimersPart
	TasksPart // including the outcomes that are not handled yet
	HistoryPart
	ParkedPart  // see [State.ParkedBy]
	RepliesPart // the replies that are stored under idempotency keys
)

var partNames = [...]string{"state", "items", "timers", "tasks", "history", "parked sends", "stored replies"}

// The parts that each operation covers.
const (
	// DeletedParts is what a deletion removes. An expiry also removes a bounded history.
	DeletedParts = StatePart | ItemsPart | TimersPart
	// AllParts is what a purge removes.
	AllParts Parts = 1<<len(partNames) - 1
)

// Has reports whether p includes any of the given parts.
func (p Parts) Has(parts Parts) bool { return p&parts != 0 }

// String returns the names of the parts, separated by commas.
func (p Parts) String() string {
	var names []string
	for i, name := range partNames {
		if p.Has(1 << i) {
			names = append(names, name)
		}
	}
	return strings.Join(names, ", ")
}
