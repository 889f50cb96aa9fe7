package replica

// rules names parts of the protocol that a test can take out. TestRules shows what goes
// wrong then.
type rules struct {
	epoch      bool // replicas answer requests of their own epoch only
	fill       bool // a replica answers once it is filled
	majority   bool // from most of those before
	accept     bool // only filled replicas decide who the next ones are
	restamp    bool // a write that is older than what replicas know is stamped again
	readRepair bool // a read returns what as many replicas have as it asked
	repair     bool // replicas compare what they have
	floor      bool // what is older than dropped tombstones and not held was deleted
	closed     bool // a replica takes no new write up to a time that it has answered for
	allAlike   bool // tombstones wait until all replicas have them
	keep       bool // and for GCGrace, for those who come back
	damage     bool // a replica whose disk has changed something is filled anew
	count      bool // a request that too few replicas can answer is refused before it begins
	hint       bool // a write at Any that reaches no replica stays with its coordinator
	exact      bool // replicas ask only about parts that differ
	leftover   bool // a store that loses a range hands off what only it has
	replace    bool // others take the place of a store that stays away
	name       bool // an emptied store is another one; here the simulator sees to it
	identity   bool // a ring is formed once all stores of a view have said that they know of none
	zones      bool // replicas are spread over zones
	promise    bool // most replicas promise to take no lower ballot
	overflow   bool // a pull that left out entries for lack of room does not count as done
	undo       bool // entries that do not fit stay if their range has a new state in the same batch
	sync       bool // a reply waits until the changes that it depends on are durable
	overlay    bool // a change stays in memory while a read that may have missed it is in use
	late       bool // what is older than an earlier promise counts once it is written again
}
