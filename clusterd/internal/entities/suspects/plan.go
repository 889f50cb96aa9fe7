package suspects

import (
	"math"
	"time"
)

const (
	// Seats is the capacity of a node for suspects on probation.
	Seats = 1_000_000

	minGroupSize = 10
	minProbation = 10 * time.Second
	// The shortest pause doubles with each crash, between these bounds.
	minBackoff, maxBackoff = 5 * time.Second, 320 * time.Second
	maxPause               = time.Hour
)

// Isolation says with what a piece of work may run.
type Isolation int

const (
	// None is for work that is not recorded.
	None Isolation = iota
	// Bystander is for work without a crash of its own. It avoids suspects if that takes little time.
	Bystander
	// Group is for a suspect that runs with some others.
	Group
	// Alone is for a suspect that runs with no other.
	Alone
)

// Seats returns the seats that the work needs. ahead is the number of suspects that already wait on the
// node. Later groups are larger, so that their number grows only with the square root of the queue.
func (i Isolation) Seats(ahead int64) int64 {
	switch i {
	case Bystander:
		return 1
	case Group:
		return Seats / (minGroupSize + int64(math.Sqrt(float64(minGroupSize*ahead))))
	case Alone:
		return Seats
	}
	return 0
}

// Plan says how a piece of inherited work may run.
type Plan struct {
	// Guilty means that it must not run.
	Guilty bool
	// Pause is the time from the start of the run before which it must not begin.
	Pause     time.Duration
	Isolation Isolation
	// Probation is the time after which a running attempt is acquitted. It is 0 if no crash has been timed,
	// as with a limit of MinCrashes. The isolation then lasts for the whole attempt.
	Probation time.Duration
}

// Plan returns the conditions for work that is due.
func (t *Tracker) Plan(id uint64, now int64) (p Plan) {
	s := t.suspects[id]
	crashes, survived := int(s.GetCrashes()), time.Duration(s.GetSurvived())
	if crashes > 0 {
		backoff := min(minBackoff<<min(crashes-1, 10), maxBackoff)
		// The pause outlasts the previous process, whose lifetime may have included a pause too.
		lifetime := survived
		if crashes > 1 {
			lifetime += survived * 3 / 2
		}
		s.Used, p.Pause = now, min(max(backoff, lifetime*3/2), maxPause)
		if survived > 0 {
			p.Probation = max(2*survived, minProbation)
		}
	}
	switch left := t.limit - unattributed - crashes; {
	case left <= 0:
		return Plan{Guilty: true}
	case !t.records(id):
	case left == 1 || crashes > 1:
		p.Isolation = Alone
	case crashes == 1:
		p.Isolation = Group
	default:
		p.Isolation, p.Probation = Bystander, minProbation
	}
	return p
}
