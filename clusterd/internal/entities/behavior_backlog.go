package entities

// maxBacklog bounds the messages of each lane. Beyond it they are refused with ErrFull.
const maxBacklog = 16384

// lane separates the work of kinds at All, which may wait for an absent replica, from that of other kinds.
type lane int

const (
	defaultLane lane = iota
	allLane
	lanes
)

func (k *Kind) lane() lane {
	if k.Level == All {
		return allLane
	}
	return defaultLane
}

// level returns the level whose limits apply to the lane.
func (l lane) level() Level {
	if l == allLane {
		return All
	}
	return Quorum
}

// backlog holds the calls that wait because the commit log is busy.
type backlog [lanes]fifo[*call]

func (b *backlog) empty() bool { return len(b[defaultLane])+len(b[allLane]) == 0 }

// drain removes all calls, and passes them to f.
func (b *backlog) drain(f func(*call)) {
	for l := range lanes {
		for len(b[l]) > 0 {
			f(b[l].pop())
		}
	}
}
