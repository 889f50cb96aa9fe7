// Package proclimit knows the limits of the process on memory and open files. It is for Pando's own packages.
// Applications need only [FileLimit.Clients], and only for a server of their own.
//
// # Memory
//
// A [Gauge] tells an actor system when its process is near its memory limit; the documentation of actor.System
// describes the effect. The limit is GOMEMLIMIT. Without it, the limit is 90% of the memory of the container or
// machine, which is known on Linux only. It then also becomes the runtime's soft limit as soon as the heap could
// outgrow it before the next collection.
//
// Only the live heap after a collection counts, so garbage never causes a refusal. Memory outside the Go
// heap does not count either.
//
// # Open files
//
// A [FileLimit] divides the file descriptors of a process, so that no listener can take those that the stores,
// the other members and the probes need.
package proclimit
