package admin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/membership/core"
	"github.com/pando-go/pando/clusterd/internal/node/leavetime"
	"github.com/pando-go/pando/clusterd/internal/operations/inspect/adminapi"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/seedjoin/member"
)

// leaveDelay is how long a node that was told to leave waits, so that the answer gets out
// before its connections end.
const leaveDelay = 200 * time.Millisecond

// effect executes a command. A dry run skips it.
type effect func(ctx context.Context) error

// noEffect is the effect of a command that has nothing to change.
func noEffect(context.Context) error { return nil }

// leave plans the leave command. The node leaves only after it has responded.
func (h *Handler) leave(r *http.Request) (string, effect, error) {
	self := h.node.Self().Address
	var text string
	switch len(h.node.View().Members) {
	case 0:
		text = self + " stops; it is not in a cluster"
	case 1:
		text = self + " is the last member: the cluster stops with it, and " + h.describeFullStop()
	default:
		text = fmt.Sprintf("%s hands off %s, leaves the cluster and stops", self, describeHandOff(h.node))
		if kinds := kindsOnlyOn(h.node); len(kinds) > 0 {
			text += "; warning: no other member hosts " + abbreviate(kinds) + ", so those entities stop and lose their state"
		}
		if holdsReplicas(h.node) {
			text += "; its replicas of shards may be rebuilt only afterwards, so keep its directory until status reports none missing"
		}
		if part := ringOf(h.node); part != nil && part.Ranges > 0 {
			text += fmt.Sprintf("; its %d ring ranges are handed off only if they are in memory, so keep its directory until status reports no missing replicas", part.Ranges)
		}
		h.measureHeaps(r.Context())
		o := h.briefSurvey(r.Context())
		for _, risk := range h.overflowRisks(r.Context(), o, self) {
			text += "; warning: " + risk
		}
		text += replicationWarning(o, self)
	}
	return text, func(context.Context) error {
		time.AfterFunc(leaveDelay, func() {
			ctx, cancel := context.WithTimeout(core.AsCommand(context.Background()), leavetime.Of(h.node.System()).Timeout())
			defer cancel()
			if err := h.node.Leave(ctx); errors.Is(err, context.DeadlineExceeded) { // the node logs other losses
				h.log.Warn("admin command: node stopped before it finished leaving", "error", err)
			}
		})
		return nil
	}, h.needQuorum() // without a quorum, it could not hand off, and would remain an unreachable member
}

// describeFullStop says what remains after all members have stopped.
func (h *Handler) describeFullStop() string {
	return cmp.Or(ifData(currentCluster(h.node), "only stored data is kept"), "what the actors hold in memory is lost")
}

// kindsOnlyOn returns the in-memory kinds that a node hosts and no remaining member does.
func kindsOnlyOn(n *clusterd.Node) (kinds []string) {
	self, members := n.Self().Address, n.View().Members
	for _, k := range sharding.Stats(n).Kinds {
		if !slices.ContainsFunc(members, func(m clusterd.Member) bool {
			return m.Address != self && m.Status <= member.Up && slices.Contains(m.Info.Kinds, k.Kind)
		}) {
			kinds = append(kinds, k.Kind)
		}
	}
	return kinds
}

func holdsReplicas(n *clusterd.Node) bool {
	self := n.Self().Address
	return slices.ContainsFunc(durableRows(n), func(row durable.Row) bool { return row.Primary == self || slices.Contains(row.Replicas, self) })
}

// describeHandOff describes the slots and shards that a node would hand off.
func describeHandOff(n *clusterd.Node) string {
	self, slots, shards := n.Self().Address, 0, 0
	for _, k := range sharding.Stats(n).Kinds {
		slots += k.Slots
	}
	for _, row := range durableRows(n) {
		if row.Primary == self {
			shards++
		}
	}
	var all []string
	if slots > 0 {
		all = append(all, "its in-memory entities")
	}
	if shards > 0 {
		all = append(all, fmt.Sprintf("%d shards", shards))
	}
	return cmp.Or(strings.Join(all, " and "), "nothing")
}

// briefSurvey leaves most of relayTimeout to the command that needs it.
func (h *Handler) briefSurvey(ctx context.Context) adminapi.Overview {
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	return h.survey(ctx)
}

// replicationWarning returns a suffix for a command's text if a member keeps data, and its departure
// is unsafe or leaves fewer replicas than configured. Otherwise it returns "".
func replicationWarning(o adminapi.Overview, address string) string {
	own, risks := o.Report(address), append(departureRisks(o, address), stopRisks(o, address)...)
	if own.KeepsNothing() || len(risks) == 0 {
		return ""
	}
	return "; warning: " + strings.Join(risks, "; ")
}

func (h *Handler) down(r *http.Request) (string, effect, error) {
	address := r.FormValue("member")
	if address == "" {
		return "", nil, refuse(http.StatusBadRequest, "member is missing: specify the address of a member, such as %s", h.node.Self().Address)
	}
	m, err := h.findMember(r.Context(), address)
	if err != nil {
		return "", nil, err
	}
	text := fmt.Sprintf("%s is removed from the cluster without handing off its entities", m.Address)
	if m.Reachable {
		text += "; it is reachable, so it rejoins as a new member unless its program sets StopWhenRemoved; use leave to stop it gracefully"
		text += replicationWarning(h.briefSurvey(r.Context()), m.Address)
	}
	return text, func(ctx context.Context) error { return h.remove(ctx, m, r.RemoteAddr) }, h.needQuorum()
}

// remove downs a member and waits for its removal. It does not wait if the response needs that
// member: this node, or the one that relayed the command.
func (h *Handler) remove(ctx context.Context, m clusterd.Member, from string) error {
	self := h.node.Self()
	if err := h.node.Down(ctx, m.Address); err != nil || m.Address == self.Address || m.Address == from {
		return err
	}
	return h.await(ctx, self, func(s clusterd.Snapshot) bool { return isMember(s, self) && !isMember(s, m) })
}

// await waits until the cluster has done what this node, as the member self, has asked for. The node
// may have lost its quorum a moment ago, and not know of it yet. If it is removed, its request is lost.
func (h *Handler) await(ctx context.Context, self clusterd.Member, done func(clusterd.Snapshot) bool) error {
	for range h.node.Events(ctx) { // the events end when the node stops
		switch s := snapshotOf(ctx, h.node); {
		case done(s):
			return nil
		case ctx.Err() == nil && !isMember(s, self):
			return refuse(http.StatusServiceUnavailable, "%s was removed from the cluster before it could confirm the command; check the result on another node and retry there", self.Address)
		}
	}
	return cmp.Or(ctx.Err(), clusterd.ErrStopped)
}

func isMember(s clusterd.Snapshot, m clusterd.Member) bool {
	return slices.ContainsFunc(s.Members, func(o clusterd.Member) bool { return o.Node == m.Node })
}

// finalize refuses a mixed cluster, unlike Node.FinalizeUpgrade: an operator takes success to mean
// that the upgrade has ended.
func (h *Handler) finalize(r *http.Request) (string, effect, error) {
	s := snapshotOf(r.Context(), h.node)
	newest := uint32(member.Protocol)
	for _, m := range s.Members {
		newest = max(newest, m.Info.Speaks())
	}
	var old []string
	for _, m := range s.Members {
		if m.Info.Speaks() < newest {
			old = append(old, m.Address)
		}
	}
	switch {
	case len(s.Members) == 0:
		return "", nil, refuse(http.StatusConflict, "this node is not a member of a cluster; send the command to a member's admin address")
	case len(old) > 0:
		return "", nil, refuse(http.StatusConflict, "these members run the previous release: %s", abbreviate(old))
	case s.Finalized >= newest:
		return "the upgrade is already finalized", noEffect, nil
	}
	return "the upgrade is finalized: nodes can no longer roll back to the previous release", h.node.FinalizeUpgrade, h.needQuorum()
}

func (h *Handler) shutdown(*http.Request) (string, effect, error) {
	return fmt.Sprintf("all %d members stop, and %s", len(h.node.View().Members), h.describeFullStop()), h.stopAll, h.needQuorum()
}

// stopAll requests a shutdown, and waits until the cluster has agreed on it.
func (h *Handler) stopAll(ctx context.Context) error {
	self := h.node.Self()
	if err := h.node.Shutdown(ctx); err != nil {
		return err
	}
	return h.await(ctx, self, func(s clusterd.Snapshot) bool { return s.Shutdown })
}

// needQuorum refuses a command that the cluster cannot agree on now. The node would otherwise keep it, and
// execute it unexpectedly when the others return.
func (h *Handler) needQuorum() error {
	c := currentCluster(h.node)
	if !c.NoQuorum {
		return nil
	}
	return refuse(http.StatusConflict, "this node has no quorum and cannot reach %s; use another node or start those members; if they are permanently lost, run recover first", abbreviate(c.Unreachable()))
}

func unreachable(members []clusterd.Member) (addresses []string) {
	for _, m := range members {
		if !m.Reachable {
			addresses = append(addresses, m.Address)
		}
	}
	return addresses
}

func (h *Handler) recover(*http.Request) (string, effect, error) {
	gone := unreachable(h.node.View().Members)
	switch {
	case h.node.MayAct():
		return "", nil, refuse(http.StatusConflict, "this node has a quorum: there is nothing to recover")
	case len(gone) == 0:
		return "", nil, refuse(http.StatusConflict, "no member is unreachable yet: try again when /cluster shows the lost members as unreachable")
	}
	text := "the cluster continues permanently without " + strings.Join(gone, ", ")
	rows := durableRows(h.node)
	if len(rows) == 0 && h.hasUnreachableStore("durable") || slices.ContainsFunc(rows, func(row durable.Row) bool { return !hasMajority(row, gone) }) {
		text += "; shards that have lost a majority of their replicas have no primary until those nodes return; if they are permanently lost, restore the remaining data into a new cluster"
	}
	if h.hasUnreachableStore("ring") { // the ring counts such ranges only once the members are removed
		text += "; ring ranges may have lost a majority of their replicas, which makes calls at Quorum fail; if status reports that, " + ringRemedy
	}
	return text, h.node.Recover, nil
}

// hasUnreachableStore reports whether a member that is unreachable keeps data of a service.
func (h *Handler) hasUnreachableStore(service string) bool {
	return slices.ContainsFunc(h.node.View().Members, func(m clusterd.Member) bool { return !m.Reachable && keepsData(m, service) })
}

func keepsData(m clusterd.Member, service string) bool {
	return core.StoresOf(&m.Info).Has(service)
}

// hasMajority reports whether a majority of a shard's replicas is known to be on members that are not in
// without.
func hasMajority(row durable.Row, without []string) bool {
	left := 0
	for _, address := range append([]string{row.Primary}, row.Replicas...) {
		left += boolInt(address != "" && !slices.Contains(without, address))
	}
	return row.Voters > 0 && left > row.Voters/2
}

func (h *Handler) yield(*http.Request) (string, effect, error) {
	e, ok := otherCluster(h.node)
	if !ok {
		return "", nil, refuse(http.StatusConflict, "this node has seen no other cluster in the last minute; try another node")
	}
	return fmt.Sprintf("all %d members join the other cluster of %d if %s confirms that it has a quorum; their in-memory state is lost, and the other cluster does not use the data on their disks",
		len(h.node.View().Members), e.Size, e.By), h.node.Yield, nil
}

func (h *Handler) logLevel(r *http.Request) (string, effect, error) {
	if h.cfg.LogLevel == nil {
		return "", nil, refuse(http.StatusNotFound, "cannot change the log level: the program does not set admin.Config.LogLevel")
	}
	var level slog.Level
	if err := level.UnmarshalText([]byte(r.FormValue("level"))); err != nil {
		return "", nil, refuse(http.StatusBadRequest, "level=%q: want debug, info, warn or error", r.FormValue("level"))
	}
	text := fmt.Sprintf("the log level of %s changes from %s to %s", h.node.Self().Address, h.cfg.LogLevel.Level(), level)
	return text, func(context.Context) error { h.cfg.LogLevel.Set(level); return nil }, nil
}

// move makes another replica the primary of a durable shard.
func (h *Handler) move(r *http.Request) (string, effect, error) {
	if db := databaseOf(h.node); db != nil {
		return "", nil, refuse(http.StatusConflict, "shards in %s are placed automatically, and cannot be moved", db.System)
	}
	rows := durableRows(h.node)
	if len(rows) == 0 {
		return "", nil, refuse(http.StatusNotFound, "this program has no shards, and in-memory entities are rebalanced automatically")
	}
	shard, err := strconv.Atoi(r.FormValue("shard"))
	if err != nil || shard < 0 || shard >= len(rows) {
		return "", nil, refuse(http.StatusBadRequest, "shard=%q: want a number below %d", r.FormValue("shard"), len(rows))
	}
	row, to := rows[shard], r.FormValue("to")
	if to != "" && to == row.Primary {
		return fmt.Sprintf("%s is already the primary of shard %d", to, shard), noEffect, nil
	}
	if !slices.Contains(row.Replicas, to) {
		return "", nil, refuse(http.StatusBadRequest, "to=%q has no replica of shard %d; its replicas are on: %s", to, shard, strings.Join(row.Replicas, ", "))
	}
	err = h.needQuorum()
	if err == nil && row.Primary == "" {
		err = refuse(http.StatusConflict, "shard %d has no primary to hand it off; one is elected automatically once a majority of its replicas is available", shard)
	}
	return fmt.Sprintf("shard %d moves from %s to %s", shard, row.Primary, to), func(ctx context.Context) error {
		err := durable.Transfer(ctx, h.node, row.First, to)
		if errors.Is(err, durable.ErrNoReplica) {
			return fmt.Errorf("%s is leaving, is gone, or has lost its replica of shard %d", to, shard)
		}
		return err
	}, err
}
