package shardstate

// SetEpoch sets the epoch of a state that is not in use yet.
func (st *State) SetEpoch(epoch int64) { st.epoch = epoch }

// Epoch identifies the database server from which a partial state was loaded, and on which alone it can
// commit. Another server may lack its newest commits. It is 0 for other states.
func (st *State) Epoch() int64 { return st.epoch }

// InEpoch reports whether the shard may act on a message with the given epoch. Otherwise the sender or this
// shard may depend on lost commits, and the one that does is about to reload. Messages from outside the
// shards, and from earlier releases, have the epoch 0.
func (st *State) InEpoch(epoch int64) bool { return epoch == 0 || epoch == st.epoch }
