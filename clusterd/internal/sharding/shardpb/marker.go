package shardpb

// SuppressDeadLetter implements actor.DeadLetterSuppression: the caller may have stopped waiting.
func (*Flushed) SuppressDeadLetter() {}

// SuppressDeadLetter implements actor.DeadLetterSuppression: the receiver logs a state that is missing.
func (*LateState) SuppressDeadLetter() {}

// SuppressDeadLetter implements actor.DeadLetterSuppression: only the instance that has sent the marker needs it.
func (*Arrived) SuppressDeadLetter() {}
