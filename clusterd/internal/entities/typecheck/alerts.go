package typecheck

import (
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/pando-go/pando/clusterd/internal/entities/typecheck/shape"
	"github.com/pando-go/pando/clusterd/internal/operations/health"
)

// alertTime is how long a refusal is reported.
const alertTime = 15 * time.Minute

// alerts holds the latest refusal for each subject.
type alerts struct {
	mu     sync.Mutex
	latest map[*shape.Subject]judgment
}

// raise records a refusal, and reports whether it begins an alert.
func (a *alerts) raise(s *shape.Subject, p *shape.Problem) (begins bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	begins = !time.Now().Before(a.latest[s].expiry)
	a.latest[s] = judgment{p, time.Now().Add(alertTime)}
	return begins
}

func (a *alerts) findings() (all []health.Finding) {
	a.mu.Lock()
	defer a.mu.Unlock()
	for _, v := range a.latest { // order: sorted below
		if time.Now().Before(v.expiry) {
			all = append(all, health.Finding{Condition: health.FieldsUnknown, Text: v.problem.Text, Remedy: v.problem.Remedy})
		}
	}
	slices.SortFunc(all, func(a, b health.Finding) int { return strings.Compare(a.Text, b.Text) })
	return all
}
