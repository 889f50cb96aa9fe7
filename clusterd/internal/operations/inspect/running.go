package inspect

import (
	"cmp"
	"slices"

	"github.com/pando-go/pando/clusterd/slots"
)

// Running is the response to GET /list with running=true: a page of the running entities of an in-memory
// kind. They are ordered by slot and then by ID, so that a node reads only a few slots for each page.
type Running struct {
	Entities []RunningEntity `json:"entities"`
	Next     string          `json:"next,omitempty"` // the argument "after" for the next page, if there is one
	Missing  []Missing       `json:"missing,omitempty"`
}

// RunningEntity is an entity and the address of its node.
type RunningEntity struct {
	ID   string `json:"id"`
	Node string `json:"node"`
}

// MergeRunning returns the first limit entities of some nodes' pages, which must have the same limit. An
// entity that has moved between the nodes' responses appears once.
func MergeRunning(pages []Running, limit int) Running {
	var bySlot []slotted
	more := false
	for _, page := range pages {
		more = more || page.Next != ""
		for _, e := range page.Entities {
			bySlot = append(bySlot, slotted{slots.Of(e.ID), e})
		}
	}
	slices.SortFunc(bySlot, func(a, b slotted) int { return cmp.Or(cmp.Compare(a.slot, b.slot), cmp.Compare(a.ID, b.ID)) })
	bySlot = slices.CompactFunc(bySlot, func(a, b slotted) bool { return a.ID == b.ID })
	merged := Running{Entities: []RunningEntity{}}
	for _, e := range bySlot[:min(limit, len(bySlot))] {
		merged.Entities = append(merged.Entities, e.RunningEntity)
	}
	if len(bySlot) > limit || more && len(bySlot) == limit {
		merged.Next = bySlot[limit-1].ID
	}
	return merged
}

// slotted keeps a sort from hashing an ID for each comparison.
type slotted struct {
	slot uint16
	RunningEntity
}
