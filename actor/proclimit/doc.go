// Package proclimit keeps a process within its memory, its open files and a readable volume of logs. It is for
// Pando's own packages. Applications need only [FileLimit.Clients], and only for a server of
// their own.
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
//
// # Logs
//
// [Logger] rate-limits repeated lines, so that a log stays readable during a persistent failure.
//
//	log := proclimit.Logger(cfg.Logger)
//	log.Warn("connection refused", "from", address, "code", code)
//
// At Warn and above, each line is logged at most once a minute, with at most [Burst] different
// lines per message. The next line with that message counts the suppressed ones in left_out.
// Comparison ignores the port of a net.Addr, durations, and counts such as "count" or "shards",
// since these vary while one problem lasts. Lower levels always pass, since they record state changes.
//
// Long attributes are shortened; see [Shorten]. A blocked log delays callers by at most [WriteTimeout].
//
// There is nothing to close. A Logger may be used from several
// goroutines, and its memory is bounded whatever is logged.
package proclimit
