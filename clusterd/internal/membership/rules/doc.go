// Package rules names the protocol rules that the simulator can disable, one at a time, to show that its
// invariants detect a missing rule.
//
// The configuration of an engine has a [Set] of disabled rules. The zero Set disables
// nothing, and package clusterd cannot be configured with any other.
//
//	if !e.cfg.Without.Has(rules.V2Read) {
//		// ask the voters what they know before proposing
//	}
//
// Each rule has scenarios in clusterd/internal/membership/sim/testdata/rules. Without the rule they violate the invariant that
// [Rule.Breaks] names, and with it they violate none.
//
// A Set is a value: copy it, compare it, share it.
package rules
