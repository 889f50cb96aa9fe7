package sim

import (
	"fmt"
	"strings"
	"time"
)

// Failure describes a violated invariant, and how to reproduce the violation.
type Failure struct {
	Invariant string // a name of Invariants
	Detail    string
	Seed      uint64
	At        time.Duration // since the start of the world
	Event     uint64        // number of the event
	Tail      []string      // the newest lines of the transcript
}

// Error describes the failure, followed by the end of the transcript.
func (f *Failure) Error() string {
	return fmt.Sprintf("sim: invariant %s: %s\n  seed %d, at %v, event %d; the newest events:\n    %s",
		f.Invariant, f.Detail, f.Seed, f.At, f.Event, strings.Join(f.Tail, "\n    "))
}

// Err returns the first failure, nil if all invariants held so far.
func (s *Sim) Err() error {
	if s.err == nil {
		return nil
	}
	return s.err
}

// fail notes the first failure: it ends the run.
func (s *Sim) fail(invariant, format string, args ...any) {
	if s.err != nil {
		return
	}
	s.err = &Failure{
		Invariant: invariant,
		Detail:    withNodeNames(fmt.Sprintf(format, args...)),
		Seed:      s.cfg.Seed,
		At:        s.now,
		Event:     s.eventCount,
		Tail:      s.Tail(),
	}
}
