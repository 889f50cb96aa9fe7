package typed

import (
	"context"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
)

// This file recognizes a rolling deployment, during which a call that one node lacks may succeed on another.

// DigestKey is the key under which a host publishes [Application.Digest] in its metadata.
const DigestKey = "entities.program"

// Digest identifies the declarations of a program. It does not depend on their order, or on the node's limits.
func (a *Application) Digest() string {
	var lines []string
	for _, k := range a.Kinds { // order: sorted below
		lines = append(lines, k.declarations()...)
	}
	for name, p := range a.Projections { // order: sorted below
		lines = append(lines, fmt.Sprintln("projection", name, p.Sources))
	}
	slices.Sort(lines)
	return hex.EncodeToString(digest([]byte(strings.Join(lines, "")))[:8])
}

func (k *Kind) declarations() []string {
	lines := []string{fmt.Sprintln(k.Name, "writes", k.Versions[0])}
	for name, m := range k.Methods { // order: the caller sorts
		lines = append(lines, fmt.Sprintln(k.Name, "method", name, m.Role, k.Callable(m)))
	}
	for _, s := range k.Subjects {
		encoding, _ := json.Marshal(s.Encoding) // it cannot fail for this type
		lines = append(lines, fmt.Sprintln(k.Name, s.Keys(), string(encoding)))
	}
	return lines
}

// upgradingQuery is a query of [ShardKind], whose result is empty unless the hosts run different programs.
const upgradingQuery = "upgrading"

// NewUpgradingQuery returns the method of [ShardKind] from which clients learn of a deployment.
func NewUpgradingQuery(upgrading func() bool) *Method {
	return &Method{Name: upgradingQuery, Role: Query, Run: func(*Turn) *durablepb.Outcome {
		if upgrading() {
			return OK([]byte{1})
		}
		return OK(nil)
	}}
}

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
	return strings.HasPrefix(r.Method, "$") || strings.HasPrefix(DeclaredName(r.Kind), "pando.") && !IsGroupsKind(r.Kind)
}

// askUpgrading returns the answer of the first shard's primary. It returns true if that is unavailable, as it
// is while its node is replaced.
func (c *Caller) askUpgrading(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	answer := c.retry(ctx, Request{Kind: ShardKind, ID: ShardEntity(0, 1), Method: upgradingQuery, Query: true})
	return answer.Status != durablepb.Outcome_OK || len(answer.Result) > 0
}
