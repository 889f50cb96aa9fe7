// Package actorroutine runs a game of actors, in-memory entities, topics and clients through routine
// changes of a cluster, and audits its messages, states and replies. It has only tests:
//
//	go test ./clusterd/internal/testsupport/actorroutine -seeds 100
package actorroutine
