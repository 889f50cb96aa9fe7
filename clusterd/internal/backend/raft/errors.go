package raft

import "errors"

// Package durable exports and documents these errors.
var (
	ErrStoreInUse = errors.New("durable: another member has the same store id")
	ErrStandby    = errors.New("durable: that node is never a primary")
	ErrNoReplica  = errors.New("durable: no replica of this shard here")
)
