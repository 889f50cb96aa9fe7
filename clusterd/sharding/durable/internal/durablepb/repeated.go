package durablepb

// Retransmits implements actor.Retransmitter: a shard sends again what is not confirmed.
func (*Delivery) Retransmits() {}

// Retransmits implements actor.Retransmitter: a [Delivery] that comes again is confirmed again.
func (*Confirmed) Retransmits() {}
