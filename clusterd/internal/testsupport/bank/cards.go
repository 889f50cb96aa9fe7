package bank

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"testing"

	"github.com/pando-go/pando/clusterd/entity"
)

type card struct{ Issued bool }

var (
	cards      = entity.Define[card]("card")
	issueCard  = entity.NewCommand[none](cards, "issue")
	cancelCard = entity.NewCommand[none](cards, "cancel")
	cardIssued = entity.NewQuery[none, bool](cards, "issued")
)

// CardHandlers returns the handlers of the entities that [Cards] creates and deletes.
func CardHandlers() []entity.Handler {
	return []entity.Handler{
		issueCard.Handle(func(c *entity.Context[card], _ none) error { c.State.Issued = true; return nil }),
		cancelCard.Handle(func(c *entity.Context[card], _ none) error { c.Delete(); return nil }),
		cardIssued.Handle(func(c *card, _ none) (bool, error) { return c.Issued, nil }),
	}
}

// Cards creates, deletes, reads and lists entities. Its methods return the error of their call, which a fault
// may excuse, and fail the test if a result contradicts an acknowledged call.
type Cards struct {
	t testing.TB

	mu     sync.Mutex
	issued int
	known  CardSet
}

// CardSet tells for each ID whether its card exists. It omits the cards for which that is uncertain. A card is
// created once and deleted at most once, so it did not change between two sets that agree on it.
type CardSet map[string]bool

// NewCards returns an empty register, which reports violations to t.
func NewCards(t testing.TB) *Cards { return &Cards{t: t, known: CardSet{}} }

// Known returns what has been acknowledged so far.
func (c *Cards) Known() CardSet {
	c.mu.Lock()
	defer c.mu.Unlock()
	return maps.Clone(c.known)
}

// UnchangedSince returns the part of an earlier result of Known that has held ever since.
func (c *Cards) UnchangedSince(earlier CardSet) CardSet {
	unchanged := c.Known()
	maps.DeleteFunc(unchanged, func(id string, exists bool) bool {
		existed, ok := earlier[id]
		return !ok || existed != exists
	})
	return unchanged
}

// RollBack prepares the checks of a restored backup, during which the given cards did not change.
func (c *Cards) RollBack(saved CardSet) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.known = maps.Clone(saved)
}

// Existing returns the sorted IDs of the cards that exist.
func (s CardSet) Existing() []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(s)), func(id string) bool { return !s[id] })
}

// Issue creates a card with a new ID.
func (c *Cards) Issue(ctx context.Context, via entity.Caller) error {
	c.mu.Lock()
	c.issued++
	id := fmt.Sprintf("%04d", c.issued)
	c.mu.Unlock()
	return c.record(id, true, issueCard.Call(ctx, via, id, none{}))
}

// Cancel deletes a card that exists.
func (c *Cards) Cancel(ctx context.Context, via entity.Caller, id string) error {
	c.mu.Lock()
	delete(c.known, id)
	c.mu.Unlock()
	if id[len(id)-1]%2 == 0 {
		return c.record(id, false, cards.Delete(ctx, via, id))
	}
	return c.record(id, false, cancelCard.Call(ctx, via, id, none{}))
}

func (c *Cards) record(id string, exists bool, err error) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if err == nil {
		c.known[id] = exists
	}
	return err
}

// Read queries one card.
func (c *Cards) Read(ctx context.Context, via entity.Caller, id string) error {
	before := c.Known()
	got, err := cardIssued.Call(ctx, via, id, none{})
	if want, ok := c.UnchangedSince(before)[id]; err == nil && ok && got != want {
		c.t.Errorf("card %s exists: got %t, want %t", id, got, want)
	}
	return err
}

// List lists the cards with Kind.List.
func (c *Cards) List(ctx context.Context, via entity.Caller) error {
	before, listed := c.Known(), map[string]int{}
	for e, err := range cards.List(ctx, via) {
		if err != nil {
			return err
		}
		listed[e.ID]++
	}
	c.checkListing("List", before, listed)
	return nil
}

// ListIDs lists the cards with Kind.IDs.
func (c *Cards) ListIDs(ctx context.Context, via entity.Caller) error {
	before, listed := c.Known(), map[string]int{}
	for id, err := range cards.IDs(ctx, via, "") {
		if err != nil {
			return err
		}
		listed[id]++
	}
	c.checkListing("IDs", before, listed)
	return nil
}

func (c *Cards) checkListing(method string, before CardSet, listed map[string]int) {
	for id, exists := range c.UnchangedSince(before) {
		if exists && listed[id] != 1 {
			c.t.Errorf("%s has yielded the acknowledged card %s %d times", method, id, listed[id])
		} else if !exists && listed[id] > 0 {
			c.t.Errorf("%s has yielded the deleted card %s", method, id)
		}
	}
}
