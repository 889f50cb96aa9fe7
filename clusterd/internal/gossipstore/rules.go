package gossipstore

// rules lists the protocol rules that a test can disable. TestRules shows what then goes wrong, and
// protocol.md gives the reason for each rule.
type rules struct {
	refuse     bool // an unknown entry older than purgedUpTo counts as deleted
	confirmed  bool // tombstones stay until all members have had them
	keep       bool // tombstones stay for at least GCGrace, for members that rejoin
	halfway    bool // an early purge stops halfway between what all members have purged and the low watermark
	welcome    bool // a former member keeps all of its state only if it was away for less than half of GCGrace
	disown     bool // a former member that was away for longer drops the owned rows
	copyFirst  bool // a new member copies a whole tree before it takes part
	clock      bool // a joining node adopts the cluster's time
	generation bool // values from before and after a deletion are never merged
	moves      bool // level Most also needs majorities of earlier views, until all members have their writes
	owner      bool // owned rows of non-members are refused
	mergeStore bool // a store of another origin is merged, however late it comes
	flush      bool // a member with a store counts for a level once the write is on its disk
	hurry      bool // rounds are short until the members have settled
}
