package multiraft

import "errors"

// Errors of [Machine.Step]. The machine is then unchanged.
var (
	// ErrNotPrimary: this node does not lead the shard, or not yet or no longer
	// with a lease. Nothing was appended; the newest route tells who may lead.
	ErrNotPrimary = errors.New("multiraft: not the shard's primary")
	// ErrMoving: the primary is handing the shard over. Nothing was appended;
	// try again at the new primary in a moment.
	ErrMoving = errors.New("multiraft: leadership transfer in progress")
	// ErrFull: too many proposals of this shard are open. Nothing was appended.
	ErrFull = errors.New("multiraft: too many open proposals")
	// ErrTooLarge: the command is empty or larger than Limits.CommandBytes.
	ErrTooLarge = errors.New("multiraft: invalid command size")
	// ErrShard: there is no shard of this number.
	ErrShard = errors.New("multiraft: no such shard")
	// ErrExists: a replica of this shard is stored here already. A group
	// is never created over stored data: what was acknowledged would be lost.
	ErrExists = errors.New("multiraft: replica already exists")
	// ErrNoReplica: this node holds no replica of the shard.
	ErrNoReplica = errors.New("multiraft: no replica of this shard")
	// ErrPacket: the packet cannot be decoded, or is addressed to another node.
	ErrPacket = errors.New("multiraft: malformed or misaddressed packet")
	// ErrGroup: the message is from another group with the same shard number. The shard was
	// created twice; an operator has to choose.
	ErrGroup = errors.New("multiraft: message from a different Raft group for this shard")
	// ErrBroken: the replica's log contradicts its group (a disk that lost what
	// it had acknowledged). The replica is stopped until the next start.
	ErrBroken = errors.New("multiraft: replica contradicts its group")
	// ErrBatch: Persisted named another batch than the oldest one open.
	ErrBatch = errors.New("multiraft: batch reported out of order")
	// ErrPeers: this node already has Limits.Peers peers.
	ErrPeers = errors.New("multiraft: too many peers")
	// ErrMember: a list of members is empty, or has a duplicate or invalid node id.
	ErrMember = errors.New("multiraft: invalid member list")
	// ErrInput: the machine does not know the input, or did not ask for it.
	ErrInput = errors.New("multiraft: unexpected input")
)
