package shardstate

// TimerPosition orders the timers of a shard by due time, and then by entity.
type TimerPosition struct {
	Due    int64
	Entity Key
}

// TimerRange selects up to Limit positions that follow After and are due by Until. The two bounds keep a scan
// away from the tombstones of fired and cancelled timers. A store without tombstones may ignore Until.
type TimerRange struct {
	After TimerPosition
	Until int64
	Limit int
}

// TimerPage is the beginning of a [TimerRange].
type TimerPage struct {
	Positions []TimerPosition
	// End is at least Until. A page that is shorter than Limit has every position that is due by End.
	End int64
}
