package backup

import "fmt"

// Progress describes the current step of work on a cluster backup.
type Progress struct {
	// Step is a description for the user.
	Step string
	// Done and All measure the step in bytes, shards or ranges. All is 0 if it is unknown, and may be
	// an estimate.
	Done, All int64
}

// String returns the step, with a percentage if one is known.
func (p Progress) String() string {
	if p.All <= 0 {
		return p.Step
	}
	return fmt.Sprintf("%s: %d%%", p.Step, min(100, 100*p.Done/p.All))
}

// reporter is a progress callback that may be nil.
type reporter func(Progress)

func (r reporter) progress(step string, done, all int64) {
	if r != nil {
		r(Progress{step, done, all})
	}
}

// counter returns the callback for one step.
func (r reporter) counter(step string) func(done, all int) {
	return func(done, all int) { r.progress(step, int64(done), int64(all)) }
}
