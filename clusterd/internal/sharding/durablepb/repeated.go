package durablepb

// SuppressDeadLetter implements actor.DeadLetterSuppression: a shard sends again what is not confirmed.
func (*Delivery) SuppressDeadLetter() {}

// SuppressDeadLetter implements actor.DeadLetterSuppression: a [Delivery] that comes again is confirmed again.
func (*Confirmed) SuppressDeadLetter() {}
