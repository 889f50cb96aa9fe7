package projection

import (
	"fmt"
	"hash/crc32"
	"slices"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

// This file finds what a projection has missed because its program has changed. An input is a type of event,
// or the states of a kind. Inputs are stored as hashes, because every change of an offset stores them again.

func inputHash(kind, event string, version int) uint32 {
	return crc32.ChecksumIEEE(fmt.Appendf(nil, "%s %s %d", kind, event, version))
}

// declaredInputs returns all inputs that a program can produce, without their versions.
func declaredInputs(app *typed.Application) (hashes []uint32) {
	for _, kind := range app.UserKinds {
		hashes = append(hashes, inputHash(kind, "", 0))
		for _, event := range app.Kinds[kind].Events {
			hashes = append(hashes, inputHash(kind, event, 0))
		}
	}
	slices.Sort(hashes)
	return hashes
}

// hasInput reports whether hashes include an input under any of its names.
func hasInput(hashes []uint32, in typed.Input, version int) bool {
	return slices.ContainsFunc(in.Names, func(name string) bool { return slices.Contains(hashes, inputHash(in.Kind, name, version)) })
}

// fullCoverage describes a build that has had its inputs from the start.
func fullCoverage(build uint64, inputs []typed.Input) *durablepb.Coverage {
	c := &durablepb.Coverage{Build: build}
	for _, in := range inputs {
		c.Handled = append(c.Handled, inputHash(in.Kind, in.Names[0], in.Version))
	}
	return c
}

// coverageOf returns nil if the stored cursor has no coverage for its build.
func coverageOf(c *durablepb.Cursor) *durablepb.Coverage {
	if c.Coverage.GetBuild() != c.Offset.GetBuild() {
		return nil
	}
	return c.Coverage
}

// previousProgram is what a shard knows of the program that has last served it.
type previousProgram struct {
	declared []uint32              // see declaredInputs; empty if none are stored
	total    func(kind string) int // counts the entities that it has left
}

// nextCoverage returns the coverage of a cursor whose projection continues with these inputs.
func (p previousProgram) nextCoverage(c *durablepb.Cursor, inputs []typed.Input, now int64) *durablepb.Coverage {
	old, next := coverageOf(c), fullCoverage(c.Offset.GetBuild(), inputs)
	next.MissedAt, next.HasSkipped = old.GetMissedAt(), old.GetHasSkipped()
	for _, in := range inputs {
		ignored := p.hasIgnored(c, in)
		if ignored {
			next.MissedAt = now
		}
		if ignored || hasInput(old.GetMissed(), in, 0) {
			next.Missed = append(next.Missed, inputHash(in.Kind, in.Names[0], 0))
		}
	}
	return next
}

// hasIgnored reports whether the program could produce an input, and did not pass it to a cursor's projection.
func (p previousProgram) hasIgnored(c *durablepb.Cursor, in typed.Input) bool {
	existed := hasInput(p.declared, in, 0)
	if len(p.declared) == 0 {
		existed = p.total(in.Kind) > 0
	}
	if !slices.Contains(c.Sources, shardstate.Source{Kind: in.Kind, States: in.IsState()}.String()) {
		return existed
	}
	coverage := coverageOf(c)
	return existed && c.Mode == durablepb.Cursor_RUNNING && coverage != nil && !hasInput(coverage.Handled, in, in.Version)
}

// describeMissed lists what the results of a projection may lack.
func describeMissed(c *durablepb.Coverage, inputs []typed.Input) (all []string) {
	for _, in := range inputs {
		switch kind := typed.DeclaredName(in.Kind); {
		case !hasInput(c.GetMissed(), in, 0):
		case in.IsState():
			all = append(all, fmt.Sprintf("unchanged states of %s as version %d", kind, in.Version))
		default:
			all = append(all, fmt.Sprintf("earlier events %s.%s", kind, in.Names[0]))
		}
	}
	if c.GetHasSkipped() {
		all = append(all, "records that an operator has skipped")
	}
	return all
}
