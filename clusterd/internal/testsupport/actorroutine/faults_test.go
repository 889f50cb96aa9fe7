package actorroutine

import (
	"fmt"
	"slices"
	"strings"
	"sync"
)

// faults collects what an audit finds. It is safe for concurrent use.
type faults struct {
	faultsMu  sync.Mutex // may be locked while the audit's lock is held
	byHeading map[string][]string
}

func (f *faults) fail(heading, format string, args ...any) {
	f.faultsMu.Lock()
	defer f.faultsMu.Unlock()
	if f.byHeading == nil {
		f.byHeading = map[string][]string{}
	}
	f.byHeading[heading] = append(f.byHeading[heading], fmt.Sprintf(format, args...))
}

// takeReports returns a report for each kind of fault, and forgets them.
func (f *faults) takeReports() (reports []string) {
	f.faultsMu.Lock()
	defer f.faultsMu.Unlock()
	for heading, cases := range f.byHeading {
		slices.Sort(cases)
		examples := strings.Join(cases[:min(len(cases), 5)], "\n")
		reports = append(reports, fmt.Sprintf("%s (%d):\n%s", heading, len(cases), examples))
	}
	f.byHeading = nil
	slices.Sort(reports)
	return reports
}
