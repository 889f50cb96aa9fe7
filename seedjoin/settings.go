package seedjoin

import (
	"fmt"
	"slices"
	"strings"

	"github.com/pando-go/pando/seedjoin/member"
)

// Setting is one configuration key. The admitting member compares its value with the joiner's. The
// joiner sends its rule too, so a key of a newer release is judged as that release intends.
type Setting struct {
	Key, Value string
	Rule       Rule // if the two nodes have different rules for a key, the stricter applies
}

// Rule determines how a difference in a [Setting] is treated.
type Rule uint8

// These are the values of [Rule], from strictest to most lenient.
const (
	// MustMatch requires both nodes to have the key, with equal values. It is for settings on which
	// the protocol's safety depends.
	MustMatch Rule = iota
	// MayMiss requires equal values only if both nodes have the key. It is for settings introduced
	// by a new release.
	MayMiss
	// MayDiffer allows different values. A difference is only reported to the operator.
	MayDiffer
)

// NextPrefix marks the key of a value that a node will have after the next rolling restart. The
// node is compatible with nodes that already use that value. The difference is reported to the
// operator, who must ensure that all other nodes are compatible too.
const NextPrefix = "next."

// announcesNext tells whether a list has a value for a key as the next one.
func announcesNext(list []Setting, key, value string) bool {
	return slices.ContainsFunc(list, func(s Setting) bool { return s.Key == NextPrefix+key && s.Value == value })
}

// compareSettings lists where a joiner's settings differ from the cluster's: faults keep the joiner
// out, notes are only reported; "" = none. Both lists are sorted by key.
func compareSettings(joiner, cluster []Setting) (faults, notes string) {
	var f, n []string
	byKey := func(a, b *Setting) int { return strings.Compare(a.Key, b.Key) }
	for here, there := range member.Pairs(currentSettings(joiner), member.Each(currentSettings(cluster)), byKey) {
		var rule Rule
		var text string
		switch {
		case there == nil:
			rule, text = here.Rule, fmt.Sprintf("%s is %q here and not set in the cluster", here.Key, here.Value)
		case here == nil:
			rule, text = there.Rule, fmt.Sprintf("%s is not set here and %q in the cluster", there.Key, there.Value)
		case here.Value == there.Value:
			continue
		default:
			rule, text = min(here.Rule, there.Rule), fmt.Sprintf("%s is %q here and %q in the cluster", here.Key, here.Value, there.Value)
			if announcesNext(cluster, here.Key, here.Value) || announcesNext(joiner, here.Key, there.Value) {
				rule, text = MayDiffer, text+", and all members must already be prepared for this change"
			}
		}
		switch {
		case rule == MustMatch, rule == MayMiss && here != nil && there != nil:
			f = append(f, text)
		case rule >= MayDiffer: // or a rule of a later release
			n = append(n, text)
		}
	}
	return strings.Join(f, "; "), strings.Join(n, "; ")
}

// currentSettings returns the settings without those that are announced as the next ones.
func currentSettings(list []Setting) []Setting {
	return slices.DeleteFunc(slices.Clone(list), func(s Setting) bool { return strings.HasPrefix(s.Key, NextPrefix) })
}
