package caps

// Uncommitted sums the growth of the turns that are proposed but not applied. Without it, a burst of calls
// could use the reserve. What a turn removes does not count until it is applied. The zero value is empty.
type Uncommitted struct {
	sum   Counts
	turns []proposed // oldest first
}

type proposed struct {
	command uint64
	growth  Counts
}

// Add records a turn of the newest command.
func (u *Uncommitted) Add(command uint64, growth Counts) {
	growth = Counts{Tasks: max(growth.Tasks, 0), Timers: max(growth.Timers, 0), Sends: growth.Sends}
	if growth != (Counts{}) {
		u.turns = append(u.turns, proposed{command, growth})
		u.count(growth, 1)
	}
}

// Applied forgets the turns up to a command.
func (u *Uncommitted) Applied(command uint64) {
	for ; len(u.turns) > 0 && u.turns[0].command <= command; u.turns = u.turns[1:] {
		u.count(u.turns[0].growth, -1)
	}
}

// Sum returns the growth of the remaining turns.
func (u *Uncommitted) Sum() Counts { return u.sum }

func (u *Uncommitted) count(c Counts, sign int) {
	u.sum.Tasks += sign * c.Tasks
	u.sum.Timers += sign * c.Timers
	u.sum.Sends += sign * c.Sends
}
