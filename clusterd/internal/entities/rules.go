package entities

// rules lists the rules that a test can disable through Config.without. TestRules shows what goes wrong
// without each of them.
type rules struct {
	restart   bool // An always-running entity starts again after an error.
	term      bool // The term of an entity is the number of its shard's run.
	numbered  bool // The shards of numbered entities are spread evenly as a set.
	arming    bool // A timer does not fire once it is cancelled or replaced.
	counter   bool // Send numbers continue after those of earlier runs.
	clock     bool // Send numbers are above the clock, so they increase after a restore.
	memory    bool // The shard remembers the sends that a deleted entity has taken.
	committed bool // A send is confirmed only after its effect is committed.
	refusal   bool // A send that the behavior refuses counts as taken.
	bounds    bool // An entity has a limited number of timers.
	moment    bool // All pages of a listing show the same moment.
}
