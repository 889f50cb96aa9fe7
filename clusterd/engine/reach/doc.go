// Package reach says who is reachable. Each node suspects those it monitors and
// has no answer from; its suspicions are a [Row] that it alone writes and that
// travels as a fact. A member is unreachable when enough members suspect it:
//
//	unreachable := observers.Unreachable(rows, members)
//
// so one bad link never makes anybody unreachable, and silent members do not count against a
// suspicion: a node cut off alone needs nobody else to see that all are gone.
//
// [Nearest] says whom a node monitors.
//
// Everything here is a pure function of its arguments.
//
// An observer suspects a node when package phi says so and indirect probes fail too. If they
// succeed, it lists the node in [Row.Around] instead: the node is alive behind a broken link.
package reach
