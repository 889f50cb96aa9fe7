package entities

import (
	"errors"
	"testing"
)

func TestErrMemoryFullTravelsAsErrNotDone(t *testing.T) {
	f := failure(ErrMemoryFull)
	if got := Outcome(f); f.Code != "durable.not-done" || got != ErrMemoryFull {
		t.Errorf("got code %q and error %v, want durable.not-done and ErrMemoryFull", f.Code, got)
	}
	if got := Outcome(failure(ErrNotDone)); errors.Is(got, ErrMemoryFull) {
		t.Errorf("got %v, want ErrNotDone", got)
	}
}

func TestCheckSpaceReportsFullMemory(t *testing.T) {
	sa := newManualShard(t)
	backendOf(sa).capacity.MemoryFull = true
	if got := (&Context{run: sa.run}).CheckSpace(); got != ErrMemoryFull {
		t.Errorf("got %v, want ErrMemoryFull", got)
	}
}
