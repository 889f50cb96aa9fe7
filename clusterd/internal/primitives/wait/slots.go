package wait

import "context"

// Slots bounds concurrent work to its capacity. It holds one value for each slot that is in use.
type Slots chan struct{}

// Do calls f with a slot, unless ctx ends first.
func (s Slots) Do(ctx context.Context, f func() error) error {
	slot := Slot{Of: s}
	if err := slot.Acquire(ctx); err != nil {
		return err
	}
	defer slot.Release()
	return f()
}

// Slot is one goroutine's slot.
type Slot struct {
	Of   Slots
	held bool
}

// Acquire waits until a slot is free or ctx ends.
func (s *Slot) Acquire(ctx context.Context) error {
	select {
	case s.Of <- struct{}{}:
		s.held = true
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// Release does nothing unless the slot is held.
func (s *Slot) Release() {
	if s.held {
		<-s.Of
		s.held = false
	}
}
