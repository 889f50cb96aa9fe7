package main

import (
	"context"
	"fmt"
	"strings"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/seedjoin/member"
)

// upgradeFinalizer returns a function that ends a rolling upgrade. Unlike Node.FinalizeUpgrade it
// refuses a mixed cluster, because an operator takes success to mean that the upgrade has ended.
func upgradeFinalizer(node *clusterd.Node) func(context.Context) error {
	return func(ctx context.Context) error {
		members := node.View().Members
		if len(members) == 0 {
			return clusterd.ErrNotMember
		}
		var old []string
		for _, m := range members {
			if m.Info.Speaks() < member.Protocol {
				old = append(old, m.Address)
			}
		}
		if len(old) > 0 {
			return fmt.Errorf("these members run an older release: upgrade %s first", strings.Join(old, ", "))
		}
		return node.FinalizeUpgrade(ctx)
	}
}
