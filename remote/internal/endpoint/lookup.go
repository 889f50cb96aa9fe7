package endpoint

import "time"

const (
	// lookupGrace is how long lookups must fail before that is reported.
	lookupGrace = time.Second
	// lookupTTL is how long a failure stays current without another attempt.
	lookupTTL = 90 * time.Second
)

// Lookup tracks consecutive failures to resolve a name. The zero value has seen none.
type Lookup struct {
	first, last time.Time
	reason      string
	reported    bool
}

// Failed records a failure. It returns true once, when the failures have lasted long enough to be logged.
func (l *Lookup) Failed(now time.Time, reason string) (report bool) {
	if l.first.IsZero() {
		l.first = now
	}
	l.last, l.reason = now, reason
	report = !l.reported && now.Sub(l.first) >= lookupGrace
	l.reported = l.reported || report
	return report
}

// Succeeded ends the failures, and returns true if they were reported.
func (l *Lookup) Succeeded() (recovered bool) {
	recovered = l.reported
	*l = Lookup{}
	return recovered
}

// IsFailing reports whether the last lookup has failed.
func (l *Lookup) IsFailing() bool { return !l.first.IsZero() }

// Reason returns the last error if the failures were reported and are recent, and "" otherwise.
func (l *Lookup) Reason(now time.Time) string {
	if !l.reported || now.Sub(l.last) > lookupTTL {
		return ""
	}
	return l.reason
}
