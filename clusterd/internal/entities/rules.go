package entities

// rules names what a test can take out. Each test of its name shows what goes
// wrong then.
type rules struct {
	restart   bool // what always runs is started again after an error has undone a message
	term      bool // the term of an entity is that of its shard's log
	numbered  bool // the shards of numbered entities are even by themselves
	arming    bool // a timer is handled only while it is the one that was set
	counter   bool // one count of sends outlives the primaries and the entities of a shard
	clock     bool // and begins at the clock, where that is higher
	memory    bool // what was taken is known to the shard, not to the entity
	committed bool // a send is confirmed once it is committed that it was taken
	refusal   bool // a send that the behavior refuses was taken
	bounds    bool // an entity has a limited number of timers
	moment    bool // the pages of a listing are of one moment
}
