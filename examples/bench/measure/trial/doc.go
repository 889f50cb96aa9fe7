// Package trial starts a cluster of processes on this machine, kills nodes, and checks with
// porcupine that durable entities stay linearizable. The commands failover, handover, join,
// singleton and daemons use it.
package trial
