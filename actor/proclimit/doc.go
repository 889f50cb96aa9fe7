// Package proclimit keeps a process within its memory, its open files and a readable volume of logs. It is for
// Pando's own packages. Applications need only [FileLimit.Clients], and only for a server of
// their own.
//
// # Memory
//
// A [Gauge] tells an actor system when its process is near its memory limit; the documentation of actor.System
// describes the effect. The Go runtime may use 90% of the memory of the container or machine, less what the process
// uses outside the runtime, as in C code. GOMEMLIMIT lowers that, or raises the share to at most 95%. The result
// becomes the runtime's soft limit as soon as the heap could outgrow it before the next collection.
//
// The container's size is known on Linux only, and is read every second, so it follows a resize. It is the lowest
// limit of the process's control group and those that enclose it: memory.max, memory.high, or their counterpart in
// version 1.
//
// The gauge compares the live heap after a collection, so garbage never causes a refusal, with what goroutine stacks
// and the runtime's own structures leave of that limit.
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
// Long attributes are shortened; see [Shorten]. A blocked log delays callers by at most a second.
//
// There is nothing to close. A Logger may be used from several
// goroutines, and its memory is bounded whatever is logged.
package proclimit
