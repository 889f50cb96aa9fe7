package shardpb

// Retransmits implements actor.Retransmitter: who sent a marker goes on without an answer.
func (*Flush) Retransmits() {}

// Retransmits implements actor.Retransmitter, as that of [Flush] does.
func (*Flushed) Retransmits() {}
