package sentinel

import (
	"errors"
	"fmt"
	"testing"
)

func TestMatchKeepsTextAndAddsOnlyTheSharedError(t *testing.T) {
	notDone := errors.New("not done")
	own := Match(ErrDiskFull, fmt.Errorf("%w: no space", notDone))
	if got, want := own.Error(), "not done: no space"; got != want {
		t.Errorf("got text %q, want %q", got, want)
	}
	ofOtherService := Match(ErrDiskFull, errors.New("full"))
	err := fmt.Errorf("put: %w", own)
	for target, want := range map[error]bool{own: true, notDone: true, ErrDiskFull: true, ErrUnknownOutcome: false, ofOtherService: false} {
		if got := errors.Is(err, target); got != want {
			t.Errorf("errors.Is(%q, %q) = %t, want %t", err, target, got, want)
		}
	}
}
