package ring

import (
	"errors"
	"testing"

	"github.com/pando-go/pando/clusterd"
)

func TestErrorsMatchSharedSentinels(t *testing.T) {
	for _, c := range []struct {
		err           error
		unknown, full bool
	}{
		{ErrTooFew, false, false},
		{ErrDiskFull, false, true},
		{ErrUnknownOutcome, true, false},
		{&CopiesError{err: ErrUnknownOutcome}, true, false},
		{unknownOutcome{ErrDiskFull}, true, false}, // ErrDiskFull would promise that nothing was written
	} {
		if unknown, full := errors.Is(c.err, clusterd.ErrUnknownOutcome), errors.Is(c.err, clusterd.ErrDiskFull); unknown != c.unknown || full != c.full {
			t.Errorf("%v: matches ErrUnknownOutcome %t and ErrDiskFull %t, want %t and %t", c.err, unknown, full, c.unknown, c.full)
		}
	}
}
