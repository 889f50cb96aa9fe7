package durablepb

// SuppressDeadLetter implements actor.DeadLetterSuppression: a shard sends again what is not confirmed.
func (*Delivery) SuppressDeadLetter() {}

// SuppressDeadLetter implements actor.DeadLetterSuppression: a [Delivery] that comes again is confirmed again.
func (*Confirmed) SuppressDeadLetter() {}

// SuppressDeadLetter implements actor.DeadLetterSuppression: the caller retries, or returns an error.
func (*Call) SuppressDeadLetter() {}

// SuppressDeadLetter implements actor.DeadLetterSuppression: a caller heeds only its latest attempt.
func (*Reply) SuppressDeadLetter() {}

// SuppressDeadLetter implements actor.DeadLetterSuppression: the process is expected to be gone.
func (*Process) SuppressDeadLetter() {}
