package member

import "fmt"

// Status is a member's stage in its lifecycle. It only ever increases.
type Status uint8

// The statuses, in the order of a member's life.
const (
	Joining  Status = 1 + iota // known by gossip, not in a view yet
	WeaklyUp                   // like Joining, after no view could be decided for some time
	Up                         // a full member; a voter unless Info.Voteless
	Leaving                    // asked to leave; keeps its vote during the hand-off
	Exiting                    // drained; about to be removed
	Down                       // marked for removal; about to be removed
	Removed                    // no longer a member; its UID never returns
)

// String returns the status in lower case, as the HTTP API and logs print it.
func (s Status) String() string {
	if s == 0 || int(s) >= len(statuses) {
		return fmt.Sprintf("status(%d)", uint8(s))
	}
	return statuses[s]
}

var statuses = [...]string{Joining: "joining", WeaklyUp: "weaklyup", Up: "up", Leaving: "leaving", Exiting: "exiting", Down: "down", Removed: "removed"}

// Hosts reports whether a member with this status may host entities.
func (s Status) Hosts() bool { return s == Up || s == Leaving }

// Cause is the reason why a member is marked for removal or was removed. If two causes apply, the
// greater value wins.
type Cause uint8

// The causes of removal. The zero Cause means that the member is not marked for removal.
const (
	CauseLeft        Cause = 1 + iota // it asked to leave and was drained
	CauseOverdue                      // it asked to leave and had not drained by the leave deadline
	CauseUnreachable                  // downing removed it after the stable time
	CauseDown                         // an operator downed it
	CauseReplaced                     // a newer incarnation is joining at its address
)

// String returns the cause in lower case; "" for the zero Cause.
func (c Cause) String() string {
	if int(c) >= len(causes) {
		return fmt.Sprintf("cause(%d)", uint8(c))
	}
	return causes[c]
}

var causes = [...]string{CauseLeft: "left", CauseOverdue: "overdue", CauseUnreachable: "unreachable", CauseDown: "down", CauseReplaced: "replaced"}
