package durablepb

// Repeats implements actor.Repeater: a shard sends again what is not confirmed.
func (*Delivery) Repeats() {}

// Repeats implements actor.Repeater: a [Delivery] that comes again is confirmed again.
func (*Confirmed) Repeats() {}
