package typed

import (
	"cmp"
	"slices"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
)

// Guard decides whether the caller of a turn may proceed. It returns nil, or the outcome of the call.
// It does not change the turn's entity.
type Guard func(*Turn) (denial *durablepb.Outcome)

// EventGuard is the guard of some events.
type EventGuard struct {
	Guard  Guard
	Events []string // their names and aliases
}

// Callable reports whether a method accepts calls, as opposed to only timers and sends.
func (k *Kind) Callable(m *Method) bool { return !k.Guarded || m.Guard != nil || m.IsBuiltIn() }

// HasEventGuard reports whether any guard lists an event.
func (k *Kind) HasEventGuard(event string) bool {
	return slices.ContainsFunc(k.EventGuards, func(g EventGuard) bool { return slices.Contains(g.Events, event) })
}

// Denial runs the method's guard, if it has one.
func (m *Method) Denial(t *Turn) *durablepb.Outcome {
	if m.Guard == nil {
		return nil
	}
	t.WantsSpare = true // by the handler
	denial := m.Guard(t)
	t.WantsSpare = false
	return denial
}

// RunCall is like Run, for a call. Unlike timers and sends, calls must pass the guard.
func (m *Method) RunCall(t *Turn) *durablepb.Outcome {
	if denial := m.Denial(t); denial != nil {
		return denial
	}
	return m.Run(t)
}

// visibleEvents returns the names of the events of a guarded kind that the caller may see. It returns a
// denial if there are none, or if a guard has failed in any other way than by a rejection.
func (t *Turn) visibleEvents() (names []string, denial *durablepb.Outcome) {
	for _, g := range t.Kind.EventGuards {
		switch outcome := g.Guard(t); {
		case outcome == nil:
			names = append(names, g.Events...)
		case outcome.Status == durablepb.Outcome_REJECTED:
			denial = cmp.Or(denial, outcome)
		default:
			return nil, outcome
		}
	}
	if len(names) > 0 {
		return names, nil
	}
	return nil, cmp.Or(denial, Errorf(durablepb.Outcome_INVALID, "the kind has guards, and no Allow lists any of its events"))
}
