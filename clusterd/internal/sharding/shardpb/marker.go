package shardpb

// SuppressDeadLetter implements actor.DeadLetterSuppression: who sent a marker goes on without an answer.
func (*Flush) SuppressDeadLetter() {}

// SuppressDeadLetter implements actor.DeadLetterSuppression, as that of [Flush] does.
func (*Flushed) SuppressDeadLetter() {}

// SuppressDeadLetter implements actor.DeadLetterSuppression: the receiver logs a state that is missing.
func (*LateState) SuppressDeadLetter() {}

// SuppressDeadLetter implements actor.DeadLetterSuppression: only the instance that has sent the marker needs it.
func (*Arrived) SuppressDeadLetter() {}
