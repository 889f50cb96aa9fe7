package caller

import (
	"context"
	"strings"
	"sync/atomic"
	"time"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

// This file recognizes a rolling deployment, during which a call that one node lacks may succeed on another.

// deployment is what a caller knows about the programs of the hosts.
type deployment struct {
	local atomic.Pointer[func() bool] // nil in a client, which does not see the members

	asking    chan struct{} // its only slot guards the following fields
	upgrading bool
	expiry    time.Time
}

// SetUpgrading gives the caller of a node a function that reports whether the hosts run different programs.
func (c *Caller) SetUpgrading(upgrading func() bool) { c.deployment.local.Store(&upgrading) }

// awaitsDeployment reports whether a call of a declared method should be retried although its primary has
// found it invalid. The primary may not have seen the view with the other program yet.
func (c *Caller) awaitsDeployment(ctx context.Context, r Request, outcome *durablepb.Outcome) bool {
	if outcome.Status != durablepb.Outcome_INVALID || outcome.Code != "" || r.isBuiltIn() {
		return false
	}
	d := &c.deployment
	if upgrading := d.local.Load(); upgrading != nil {
		return (*upgrading)()
	}
	select {
	case d.asking <- struct{}{}:
		defer func() { <-d.asking }()
	case <-ctx.Done():
		return true
	}
	if time.Now().Before(d.expiry) {
		return d.upgrading
	}
	upgrading := c.askUpgrading(ctx)
	if ctx.Err() != nil {
		return true
	}
	d.upgrading, d.expiry = upgrading, time.Now().Add(time.Second)
	return upgrading
}

func (r Request) isBuiltIn() bool {
	return strings.HasPrefix(r.Method, "$") || strings.HasPrefix(typed.DeclaredName(r.Kind), "pando.") && !typed.IsGroupsKind(r.Kind)
}

// askUpgrading returns the answer of the first shard's primary. It returns true if that is unavailable, as it
// is while its node is replaced.
func (c *Caller) askUpgrading(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	answer := c.retry(ctx, Request{Kind: typed.ShardKind, ID: typed.ShardEntity(0, 1), Method: typed.UpgradingQuery, Query: true})
	return answer.Status != durablepb.Outcome_OK || len(answer.Result) > 0
}
