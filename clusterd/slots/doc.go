// Package slots maps keys to 16384 slots. [Of] returns the slot of a key or an entity id.
//
// It is Redis Cluster's function, hash tags included: keys that share the text between the first "{" and the
// next "}" share a slot.
//
// [Member] and [Movement] appear in sharding.Preview.
package slots
