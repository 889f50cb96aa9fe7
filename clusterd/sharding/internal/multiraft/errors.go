package multiraft

import "errors"

// Errors of [Machine.Step]. The machine is then unchanged.
var (
	// ErrNotPrimary: this node does not lead the shard, or not yet or no longer
	// with a lease. Nothing was appended; the newest row tells who may lead.
	ErrNotPrimary = errors.New("multiraft: not the shard's primary")
	// ErrMoving: the primary is handing the shard over. Nothing was appended;
	// try again at the new primary in a moment.
	ErrMoving = errors.New("multiraft: shard is being handed over")
	// ErrFull: too many proposals of this shard are open. Nothing was appended.
	ErrFull = errors.New("multiraft: too many open proposals")
	// ErrTooLarge: the command is empty or larger than Limits.CommandBytes.
	ErrTooLarge = errors.New("multiraft: command of this size")
	// ErrShard: there is no shard of this number.
	ErrShard = errors.New("multiraft: no such shard")
	// ErrExists: a replica of this shard is stored here already. A group
	// is never created over stored data: what was acknowledged would be lost.
	ErrExists = errors.New("multiraft: shard has a stored configuration")
	// ErrNoReplica: this node holds no replica of the shard.
	ErrNoReplica = errors.New("multiraft: no replica of this shard")
	// ErrPacket: the bytes are no packet, or not one for this node.
	ErrPacket = errors.New("multiraft: bad packet")
	// ErrGroup: the message is from another group with the same shard number. Two authorities created
	// the shard; an operator has to choose.
	ErrGroup = errors.New("multiraft: message of another group of this shard")
	// ErrBroken: the replica's log contradicts its group (a disk that lost what
	// it had acknowledged). The replica is stopped until the next start.
	ErrBroken = errors.New("multiraft: replica contradicts its group")
	// ErrBatch: Persisted named another batch than the oldest one open.
	ErrBatch = errors.New("multiraft: not the oldest open batch")
	// ErrPeers: more nodes than Limits.Peers.
	ErrPeers = errors.New("multiraft: too many peers")
	// ErrMember: Create or Plan with no member, one twice, or no node id.
	ErrMember = errors.New("multiraft: bad list of members")
	// ErrInput: an input that this machine does not know or did not ask for.
	ErrInput = errors.New("multiraft: unexpected input")
)
