package gossipstore

// rules names parts of the protocol that a test can take out. TestRules shows what goes
// wrong then; protocol.md tells the reason of each.
type rules struct {
	refuse     bool // what is older than the mark and not held was deleted
	confirmed  bool // tombstones stay until all members have had them
	keep       bool // and for GCGrace, for those who come back
	welcome    bool // a former member brings its former state only if it was away for less than half of that
	copyFirst  bool // a new member copies a whole tree before it takes part
	clock      bool // who joins takes over the cluster's time
	generation bool // merged values from before and after a deletion never meet
	moves      bool // most of the members of earlier views count too, until all have what was written then
	owner      bool // rows of non-members are not taken
	mergeStore bool // a store of another origin is merged, however late it comes
	flush      bool // a member with a store counts for a level once the write is on its disk
	hurry      bool // rounds are short until the members have settled
}
