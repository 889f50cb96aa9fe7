// Package valuetest tests that a value arrives as it was sent, on each path between nodes, clients and storage. It
// has only tests. The rules are in the documentation of remote.RegisterType.
package valuetest
