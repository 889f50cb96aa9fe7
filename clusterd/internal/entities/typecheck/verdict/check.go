// Package verdict decides whether a starting node is ready for the stored typed entities, and whether its
// program may change them. It is a pure state machine; package typecheck supplies its findings.
//
// Readiness alone cannot protect the data. A refused program gets shards if no other one runs, because the check
// and the repairs need primaries, and what it stored would fail after its rollback.
//
// The check runs in rounds. Each lists the stored names, and then reviews the values of the types that differ
// from the recorded ones. A round may wait for unavailable shards, so a program without such types writes at once:
//
//	Input                        Writes before  Writes after
//	Matched                      Undecided      Allowed
//	Reviewed, with conflicts     any            Refused
//	Reviewed, without conflicts  any            Allowed
//
// A check that unavailable shards keep from ending counts as a conflict.
package verdict

import (
	"maps"
	"slices"
	"strings"
)

// Permission says whether a program's writing handlers, tasks, jobs and projections may run.
type Permission int

// The permissions.
const (
	Undecided Permission = iota // work waits in its order; a node never returns to this
	Allowed
	Refused // calls fail, and stored work waits
)

// Conflicts describes why a program cannot read values that are in use.
type Conflicts struct {
	Renamed []string // fields that may have been renamed
	Changed []string // types that do not decode stored values
	// Indexes holds the kinds of the indexes among Changed whose rows no earlier program could decode.
	Indexes []string
	// Unchecked holds the kinds that may have conflicts, but whose check needs an unavailable shard.
	Unchecked []string
}

// Confirmed reports whether a conflict is known to exist.
func (c Conflicts) Confirmed() bool { return len(c.Changed)+len(c.Renamed) > 0 }

// Reason joins the conflicts. It is empty if there are none.
func (c Conflicts) Reason() string { return strings.Join(c.reasons(), "; ") }

func (c Conflicts) reasons() []string {
	all := slices.Concat(c.Changed, c.Renamed)
	if len(c.Unchecked) > 0 {
		all = append(all, "the stored types of "+strings.Join(c.Unchecked, ", ")+" cannot be checked while shards are unavailable")
	}
	return all
}

// Verdict is what a node knows so far.
type Verdict struct {
	Writes    Permission
	Conflicts Conflicts // empty unless writes are refused
	NotReady  string    // the reason, or ""
	Accepted  bool      // a round has ended, and the node is ready
}

// Decided reports whether writes are either allowed or refused.
func (v *Verdict) Decided() bool { return v.Writes != Undecided }

// MayWrite reports whether writes are allowed.
func (v *Verdict) MayWrite() bool { return v.Writes == Allowed }

// Next is what follows a round.
type Next int

// The steps after a round.
const (
	Repeat Next = iota // another round, after a pause
	Stop
)

// Config describes the program.
type Config struct {
	Declares       func(name string) bool
	IgnoreFindings bool   // the node is always ready, and always writes
	IgnoreMissing  bool   // missing names do not affect readiness
	RunIfRefused   bool   // conflicts affect only readiness
	MissingRemedy  string // follows the list of missing names
}

// Check is the state of one node's check. It is not safe for concurrent use.
type Check struct {
	cfg     Config
	verdict Verdict

	stored   map[string]bool
	missing  []string
	complete bool // every shard has answered in this round
	// declaresAll is set once no shard has had a missing name. Names that appear later belong to a newer
	// program, which must not get every shard.
	declaresAll bool
}

// New returns a check before its first round.
func New(cfg Config) *Check {
	c := &Check{cfg: cfg, stored: map[string]bool{}}
	if cfg.IgnoreFindings {
		c.verdict.Writes = Allowed
	} else {
		c.verdict.NotReady = "this node has not checked the stored entity types yet"
	}
	return c
}

// Verdict returns the current verdict.
func (c *Check) Verdict() Verdict { return c.verdict }

// Matched reports that no recorded type gives a reason to review values. It may arrive at any time.
func (c *Check) Matched() {
	if !c.verdict.Decided() {
		c.verdict.Writes = Allowed
	}
}

// Listed begins a round with the names of the shards that have answered. It returns all names that count as
// stored, and those of them that keep the node from being ready.
func (c *Check) Listed(names map[string]bool, complete bool) (stored map[string]bool, missing []string) {
	if complete { // otherwise an unavailable shard may still have the earlier names
		clear(c.stored)
	}
	maps.Copy(c.stored, names)
	if !c.declaresAll {
		c.missing = slices.DeleteFunc(slices.Sorted(maps.Keys(c.stored)), c.cfg.Declares)
		c.declaresAll = complete && len(c.missing) == 0
	}
	c.complete = complete
	return maps.Clone(c.stored), c.missing
}

// Reviewed ends a round. recorded means that all types of the program are reviewed and recorded.
func (c *Check) Reviewed(conflicts Conflicts, recorded bool) Next {
	c.verdict = c.judge(conflicts)
	if !c.verdict.Accepted || !c.complete || !recorded {
		return Repeat
	}
	return Stop
}

func (c *Check) judge(conflicts Conflicts) Verdict {
	reasons := conflicts.reasons()
	if len(c.missing) > 0 && !c.cfg.IgnoreMissing {
		reasons = append(reasons, "this program lacks stored entity types: "+strings.Join(c.missing, ", "), c.cfg.MissingRemedy)
	}
	switch why := strings.Join(reasons, "; "); {
	case why == "" || c.cfg.IgnoreFindings:
		return Verdict{Writes: Allowed, Accepted: true}
	case conflicts.Reason() == "" || c.cfg.RunIfRefused:
		return Verdict{Writes: Allowed, NotReady: why}
	default:
		return Verdict{Writes: Refused, Conflicts: conflicts, NotReady: why}
	}
}
