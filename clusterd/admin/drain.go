package admin

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/node/leavetime"
	"github.com/pando-go/pando/clusterd/internal/operations/drain"
	"github.com/pando-go/pando/clusterd/internal/operations/health"
	"github.com/pando-go/pando/clusterd/internal/operations/inspect/adminapi"
	"github.com/pando-go/pando/seedjoin/member"
)

// drainPart is a service that has replicas on this node.
type drainPart struct {
	drain.Service
	drain.Status
	service string
	name    string // of its data, in the plural
	// gaps returns the number of replicas that the cluster lacks, and the members that have the others.
	gaps func(adminapi.Overview) (missing int, holders []string)
}

// drainParts returns the parts to drain, and why the others cannot be drained. A part whose drain has begun
// is never skipped, because the operator expects its copies.
func drainParts(n *clusterd.Node) (parts []drainPart, obstacles []string) {
	add := func(service string, p drainPart) {
		var ok bool
		if p.Service, ok = n.ServiceHandle().Attachment(service).(drain.Service); !ok || !hosts(n.Self(), service) {
			return
		}
		p.service, p.Status = service, p.DrainStatus()
		if others := countOtherHosts(n, service); others < p.Factor {
			p.Obstacle = fmt.Sprintf("no other node can take them, since %d nodes would remain for %d replicas", others, p.Factor)
		}
		if p.Obstacle != "" && !p.Draining {
			obstacles = append(obstacles, fmt.Sprintf("its %s cannot be copied: %s", p.name, p.Obstacle))
		} else {
			parts = append(parts, p)
		}
	}
	add("durable", drainPart{name: "shards", gaps: shardGaps})
	add("ring", drainPart{name: "ring ranges", gaps: ringGaps})
	return parts, obstacles
}

// drainFindings reports a drain of this node, which outlasts the command that began it.
func drainFindings(n *clusterd.Node) []health.Finding {
	if parts, _ := drainParts(n); !slices.ContainsFunc(parts, func(p drainPart) bool { return p.Draining }) {
		return nil
	}
	return []health.Finding{{
		Condition: health.Draining,
		Text:      "it is being drained",
		Remedy:    fmt.Sprintf("wait for it to leave; it takes replicas again %v after pandoctl drain has stopped", drain.Lifetime),
	}}
}

// hosts reports whether a member has a store for a service, even an empty one.
func hosts(m clusterd.Member, service string) bool {
	return slices.ContainsFunc(m.Info.Meta, func(p member.Pair) bool { return p.Key == service })
}

// countOtherHosts includes the nodes that are still joining.
func countOtherHosts(n *clusterd.Node, service string) (count int) {
	for _, m := range n.View().Members {
		count += boolInt(m.Address != n.Self().Address && m.Status <= member.Up && hosts(m, service))
	}
	return count
}

// drain starts or extends a drain, and reports its progress.
func (h *Handler) drain(r *http.Request) (any, error) {
	dry, err := h.authorize(r)
	if err == nil {
		err = h.needQuorum()
	}
	if err != nil {
		return nil, err
	}
	self := h.node.Self()
	parts, obstacles := drainParts(h.node)
	emptied := len(parts) > 0 && !slices.ContainsFunc(parts, func(p drainPart) bool { return !p.Draining || p.Left > 0 })
	if self.Status != member.Up && !emptied && h.mayHaveReplicas() {
		return nil, refuse(http.StatusConflict, "%s is not up, so it cannot copy its replicas; keep its directory and retry when it is up, or use leave", self.Address)
	}
	progress := drain.Progress{DryRun: dry, KeepDirectory: len(obstacles) > 0, NoStore: len(parts) == 0 && !h.mayHaveReplicas()}
	if progress.KeepDirectory {
		progress.Text = self.Address + ": " + strings.Join(obstacles, "; ") + "; add a node first, or use leave and keep its directory"
		if dry {
			return progress, nil
		}
		return nil, refuse(http.StatusConflict, "%s", progress.Text)
	}
	if dry {
		progress.Text = describeDrain(h.node, parts)
		return progress, nil
	}
	lines, lifetime := h.drainWaits(r, parts), drain.Lifetime
	if progress.Done = len(lines) == 0; progress.Done {
		lifetime += leavetime.Of(h.node.System()).HookLimit() // the node stays up while its first leave hooks run
	}
	h.extendDrain(r, parts, lifetime)
	switch {
	case len(lines) > 0:
		progress.Text = self.Address + ": " + strings.Join(lines, "; ")
	case len(parts) > 0:
		progress.Text = self.Address + " is drained: its data is on other nodes"
	default:
		progress.Text = self.Address + " has nothing to copy"
	}
	return progress, nil
}

// mayHaveReplicas also works before the node has joined.
func (h *Handler) mayHaveReplicas() bool {
	own := h.ownReport()
	return own.Store != nil || own.Ring != nil
}

func describeDrain(n *clusterd.Node, parts []drainPart) string {
	var text strings.Builder
	text.WriteString(n.Self().Address)
	for _, p := range parts {
		fmt.Fprintf(&text, " copies its replicas of %d %s to other nodes,", p.Left, p.name)
	}
	return text.String() + " hands off its entities, leaves the cluster and stops"
}

func (h *Handler) extendDrain(r *http.Request, parts []drainPart, lifetime time.Duration) {
	for _, p := range parts {
		p.DrainFor(lifetime)
		if !p.Draining {
			text := fmt.Sprintf("%s copies its %s to other nodes", h.node.Self().Address, p.name)
			h.node.System().Log().Info("admin command", "command", "drain", "from", r.RemoteAddr, "effect", text)
			h.timeline.logCommand("drain", text)
		}
	}
}

// drainWaits returns the reasons why the node must not leave yet.
func (h *Handler) drainWaits(r *http.Request, parts []drainPart) (waits []string) {
	var draining []string
	if slices.ContainsFunc(parts, func(p drainPart) bool { return p.Left > 0 }) {
		draining = h.otherDrains(r.Context())
	}
	for _, p := range parts {
		if p.Obstacle = cmp.Or(p.Obstacle, p.competition(h.node, draining)); p.Obstacle != "" {
			waits = append(waits, fmt.Sprintf("its %s are waiting: %s", p.name, p.Obstacle))
		} else if p.Left > 0 || !p.Draining {
			waits = append(waits, fmt.Sprintf("%d %s are left to copy", p.Left, p.name))
		}
	}
	if len(waits) > 0 || len(parts) == 0 {
		return waits
	}
	o := h.survey(r.Context())
	for _, p := range parts {
		missing, holders := p.gaps(o)
		if missing > 0 {
			waits = append(waits, fmt.Sprintf("%d replicas of %s are still missing on other nodes", missing, p.name))
		} else if unsound := unsoundHolders(o, holders); len(unsound) > 0 {
			waits = append(waits, fmt.Sprintf("the %s on %s are unreachable, faulty or catching up", p.name, abbreviate(unsound)))
		}
	}
	return waits
}

// otherDrains returns the other members that are up and being drained.
func (h *Handler) otherDrains(ctx context.Context) (addresses []string) {
	for _, n := range h.reports(ctx) {
		draining := slices.ContainsFunc(n.Findings, func(p adminapi.Problem) bool { return p.Code == health.Draining.Code })
		if draining && n.Status == member.Up.String() && n.Address != h.node.Self().Address {
			addresses = append(addresses, n.Address)
		}
	}
	return addresses
}

// competition explains that the drains of other members leave too few hosts for this part, or returns "".
func (p drainPart) competition(n *clusterd.Node, draining []string) string {
	var rivals []string
	for _, m := range n.View().Members {
		if slices.Contains(draining, m.Address) && hosts(m, p.service) {
			rivals = append(rivals, m.Address)
		}
	}
	remaining := countOtherHosts(n, p.service) - len(rivals)
	if p.Left == 0 || len(rivals) == 0 || remaining >= p.Factor {
		return ""
	}
	return fmt.Sprintf("%d nodes would remain for %d replicas while another drain lasts, of %s", remaining, p.Factor, abbreviate(rivals))
}

func shardGaps(o adminapi.Overview) (missing int, holders []string) {
	for _, s := range o.Shards.Shards {
		holders = append(append(holders, s.Primary), s.Replicas...)
	}
	return missingCopies(o.Shards.Shards), holders
}

func ringGaps(o adminapi.Overview) (missing int, holders []string) {
	for _, n := range o.Nodes {
		m, _ := o.Cluster.Member(n.Address)
		if n.Ring != nil {
			missing += max(n.Ring.Missing, n.Ring.Filling)
		}
		if m.Meta["ring"] != "" && (n.Ring == nil || n.Ring.Ranges > 0) {
			holders = append(holders, n.Address)
		}
	}
	return missing, holders
}

// unsoundHolders returns those of the given members whose replicas may be incomplete.
func unsoundHolders(o adminapi.Overview, holders []string) (addresses []string) {
	behind := replicasBehind(o)
	for _, n := range o.Nodes {
		silent := n.Kinds == nil && !n.NoAdmin
		if (silent || !storesIntact(&n) || behind[n.Address] > 0) && slices.Contains(holders, n.Address) {
			addresses = append(addresses, n.Address)
		}
	}
	return addresses
}
