// Package store holds the keys of one slot and implements the commands on them. It is a state
// machine without clock, goroutines or network.
//
//	s := store.New(seed)
//	var w resp.Writer
//	change := s.Do(now.UnixMilli(), [][]byte{[]byte("incr"), []byte("visits")}, &w)
//	conn.Write(w.Buf)   // :1
//	replicate(change)   // a command that does the same elsewhere, nil if nothing changed
//
// Replicas replay each change with its original timestamp. A random command is replicated by its
// effect, so SPOP becomes SREM. INCRBYFLOAT becomes SET, as in Redis.
// Expiry is not replicated, since it follows from the timestamps.
//
// A Store belongs to one goroutine. It copies what it keeps, so arguments may be reused once Do
// returns. The returned change aliases them and is valid only until they are reused.
//
// Replies, including errors, are those of Redis 7.0. A test compares them with a real server,
// command by command.
package store
