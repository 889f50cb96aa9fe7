package clusterd

import (
	"cmp"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"math"
	"net"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"time"

	"go.opentelemetry.io/otel/trace"

	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/engine/downing"
	"github.com/pando-go/pando/clusterd/engine/gossip"
	"github.com/pando-go/pando/clusterd/internal/node/derivedtls"
	"github.com/pando-go/pando/clusterd/internal/node/harness"
	"github.com/pando-go/pando/remote"
	"github.com/pando-go/pando/seedjoin/discovery"
	"github.com/pando-go/pando/seedjoin/member"
)

// Config configures a node. Name, Listen and one of Seeds, Discovery or FoundAlone are required.
// The zero value of every other field selects its default.
type Config struct {
	// Name is the name of the cluster: 1 to 64 letters, digits, '-', '_' or '.'. A node with a
	// different name is refused.
	Name string
	// Listen is the host:port that the node binds. Port 0 picks a free one.
	Listen string
	// Advertise is the host:port at which others reach this node, and its
	// address in the cluster. Default: Listen. Required when Listen binds all
	// interfaces (0.0.0.0, :: or no host).
	Advertise string
	// Seeds are the addresses that a node contacts to join the cluster. Give every node the same
	// list in the same order, because the first seed forms the cluster. The list may include this
	// node, under any of its names.
	Seeds []string
	// Symmetric lets any seed form the cluster, so that startup does not depend on the first seed.
	// Among the seeds that reach a majority, the one with the lowest address forms it. The value
	// must be the same on every node.
	Symmetric bool
	// Discovery looks up the seeds in a file, DNS or Kubernetes, instead of Seeds. Any discovered node
	// may form the cluster, as with Symmetric. Discovery requires Expect, and both should be the same
	// on all nodes.
	Discovery discovery.Config
	// Expect is the number of contact points that Discovery returns when all of them are running,
	// from 1 to 64. No cluster forms until a majority of that number has replied. If Expect is too
	// low, two groups of nodes can each form a cluster.
	Expect int
	// FoundAlone lets this node form a cluster without contacting a majority of the seeds. That can
	// create a second cluster, so use it with Seeds only as a last resort.
	FoundAlone bool
	// Roles select which kinds this node hosts. Zone names the node's failure domain; the replicas of
	// shards and ring tables are spread across zones. Version is the application's version. While hosts
	// run different versions, entities are preferably placed on the version of the member that joined
	// last.
	//
	// The empty string counts as a zone. Introducing zones one node at a time moves a lot of data:
	// with three replicas, the first node in a second or third zone receives a replica of everything.
	Roles   []string
	Zone    string
	Version string
	// Meta holds key-value pairs that are published to all members, up to 1 KiB in total.
	// [Node.Describe] changes Meta, Roles, Zone and Version at run time, but not the kinds that the
	// node hosts.
	Meta map[string]string
	// NonVoting excludes this node from the quorum, so any number of such nodes can fail at the
	// same time. A non-voting node hosts entities and receives messages like any other, but never
	// forms a cluster. The setting takes effect once all members know about it, and only while at
	// least one other member votes.
	NonVoting bool
	// TLS encrypts the connections between nodes and authenticates their addresses with mutual TLS.
	// TLSFiles does the same with files, which may be replaced while the node runs. Either all nodes
	// use TLS or none does. See the fields of the same names in [remote.Config], and
	// docs/operations/security.md.
	TLS      *tls.Config
	TLSFiles remote.TLSFiles
	// JoinSecrets admit only peers that know one of them; this node authenticates with the first.
	// JoinSecretFile holds one on each line, and may be replaced while the node runs. See
	// remote.Config.Secrets.
	JoinSecrets    []string
	JoinSecretFile string
	// DeriveTLS enables mutual TLS with certificates that are derived from JoinSecrets or JoinSecretFile,
	// so there are none to issue or renew. Whoever has a secret can act as any node. A certificate names
	// only the host of Advertise, so Seeds and clients must use that name. All nodes and clients need the
	// same setting. It requires a secret, and cannot be combined with TLS, TLSFiles or Plaintext.
	DeriveTLS bool
	// Plaintext must be true to listen beyond loopback without TLS. It should be the same on all nodes.
	Plaintext bool
	// Expose lists the actors that other nodes may reach by name, such as "billing" or "worker/*".
	// Entities and actors with generated names need no entry. By default no named actor is exposed.
	// See [remote.Config] and [Node.Expose].
	Expose []string
	// Transport holds the limits and timeouts of connections. Its fields for security, exposure,
	// dialling and logging must be zero: the node sets them.
	Transport remote.Config
	// Services extend the node. They are installed before it joins, and therefore before any
	// message for them can arrive.
	Services []Service
	// Gossip is the strategy for disseminating membership changes, and should be the same on all
	// nodes. The default, [gossip.ByDelegate], sends the fewest messages in large clusters, but
	// needs the most rounds there. clusterd/internal/membership/gossip/protocol.md compares the strategies.
	Gossip gossip.Kind
	// GossipFanout is the number of members that a node gossips to per round. The default is 2.
	GossipFanout int
	// Settings are application settings that must be equal on all nodes. A node with a different
	// value is refused, and the error names the key and both values. A value may have up to 4 KiB.
	// Timing is always compared and need not be listed here.
	Settings map[string]string
	// OptionalSettings are keys of Settings that a node may lack, such as keys that a rolling
	// upgrade adds or removes. A joining node is still refused if the member that admits it has a
	// different value.
	OptionalSettings []string
	// ReportIslands disables the automatic merging of separate clusters with the same name. The node
	// only publishes [SeparateClusterDetected], and an operator resolves the split with [Node.Yield].
	// It should be the same on all nodes.
	//
	// By default the younger cluster dissolves once a majority of its members has reached the older
	// one. Its nodes join the older cluster and lose their in-memory state. Clusters that hold
	// different data sets never merge automatically; see [ServiceHandle.KeepsData].
	ReportIslands bool
	// Downing is the split-brain strategy, which decides which side of a network partition
	// survives. The default is [downing.KeepMajority]. A node whose strategy differs from its
	// cluster's is refused. A strategy with a member limit, such as [downing.StaticQuorum], admits
	// no nodes beyond that limit. Package lease provides a strategy based on an external lease.
	Downing downing.Strategy
	// MinMembers is the number of nodes that must have joined before joining nodes become Up and
	// entities are placed. It applies only when a cluster starts. The default is 1. If nodes
	// disagree, the leader's value is used and the difference is logged.
	MinMembers int
	// MinByRole is like MinMembers, but sets a minimum for each listed role.
	MinByRole map[string]int
	// Timing holds the intervals and timeouts of the membership protocol. Use one of the presets
	// [engine.Fast], [engine.Lan] (the default) or [engine.Wan]. A faster preset removes a crashed node
	// sooner, and is more likely to mistake a busy machine for a dead one. A node whose timing differs
	// from its cluster's is refused.
	Timing engine.Timing
	// NextTiming and NextDowning are the values that Timing and Downing will have after the next
	// rolling restart. A node that sets them is compatible with both the old and the new values;
	// see docs/operations/upgrading.md. Leave them zero if no change is planned.
	NextTiming  engine.Timing
	NextDowning downing.Strategy
	// FinalizeUpgrades finalizes each protocol version as soon as every member supports it. Its
	// features then work, and nodes that lack it are refused. By default both wait for
	// [Node.FinalizeUpgrade]. A new cluster has all features of this release either way.
	//
	// The value should be the same on all nodes. Stopped nodes are not members and do not delay
	// finalization, so leave it false for as long as you may want to roll back.
	FinalizeUpgrades bool
	// LeaveTimeout limits how long Close takes, and how long the running handlers of hosted actors
	// may take to return after the node is removed. The default is 10 s, or 30 heartbeat intervals
	// if that is longer and within Timing.Leave. With [engine.Wan] it is 30 s. The waits of a leave
	// share this time; see [Node.Leave].
	LeaveTimeout time.Duration
	// StopWhenRemoved stops the node with [ErrRemoved] when the cluster removes it. By default the
	// node stops its entities and rejoins in the same process under a new UID.
	StopWhenRemoved bool
	// Logger receives the node's log messages. The default is [slog.Default].
	Logger *slog.Logger
	// Tracer is an OpenTelemetry tracer. For messages that belong to a trace, it records spans for
	// the asks, tells, forwarding, handling and durable writes on this node. Nil disables tracing.
	Tracer trace.Tracer

	// Harness holds the test hooks of package clustertest. Leave it zero.
	Harness harness.Node
}

// metaLimit is the size of all keys and values of Meta together, in bytes.
const metaLimit = 1024

// validate reports every fault at once.
func (c *Config) validate() error {
	var faults []error
	fault := func(format string, args ...any) { faults = append(faults, fmt.Errorf(format, args...)) }

	if !validName(c.Name) {
		fault("Name %q: want 1 to 64 letters, digits, '-', '_' or '.'", c.Name)
	}
	if err := checkAddress(c.Listen, true); err != nil {
		fault("Listen %q: %w", c.Listen, err)
	} else if c.Advertise == "" && isUnspecified(c.Listen) {
		fault("Advertise: required, since Listen %q binds all interfaces; give the host:port at which others reach this node", c.Listen)
	}
	if c.Advertise != "" {
		if err := checkAddress(c.Advertise, false); err != nil {
			fault("Advertise %q: %w", c.Advertise, err)
		} else if isUnspecified(c.Advertise) {
			fault("Advertise %q: other nodes cannot connect to this address; use a host name or the address of one interface", c.Advertise)
		}
	}
	c.checkDiscovery(fault)
	if len(c.Seeds) == 0 && !c.FoundAlone && c.Discovery.Source == nil {
		fault("Seeds: want at least one host:port; use the same list in the same order on every node, or set FoundAlone")
	}
	for _, s := range c.Seeds {
		if err := checkAddress(s, false); err != nil {
			fault("Seeds: %q: %w", s, err)
		} else if isUnspecified(s) {
			fault("Seeds: %q refers to the local machine on every node; use the address at which other nodes reach that seed", s)
		} else if own := cmp.Or(c.Advertise, c.Listen); isLoopback(s) && checkAddress(own, true) == nil && !isUnspecified(own) && !isLoopback(own) {
			fault("Seeds: %q is a loopback address, but this node advertises %s to other machines; use the address at which other nodes reach that seed", s, own)
		}
	}
	if c.TLS == nil && c.TLSFiles == (remote.TLSFiles{}) && !c.DeriveTLS && !c.Plaintext && !isLoopback(c.Listen) && checkAddress(c.Listen, true) == nil {
		fault("Listen %q accepts connections from other machines without TLS; set DeriveTLS, TLS or TLSFiles, or set Plaintext to allow this", c.Listen)
	}
	faults = append(faults, c.checkTransport(), c.checkMeta())
	for _, k := range c.OptionalSettings {
		if _, ok := c.Settings[k]; !ok {
			fault("OptionalSettings: %q is not a key of Settings", k)
		}
	}
	if c.GossipFanout < 0 {
		fault("GossipFanout %d: must not be negative", c.GossipFanout)
	}
	c.checkMembership(fault)
	if c.LeaveTimeout < 0 {
		fault("LeaveTimeout %v: must not be negative", c.LeaveTimeout)
	}
	for i, s := range c.Services {
		if s == nil {
			fault("Services[%d] is nil", i)
		}
	}
	if err := errors.Join(faults...); err != nil {
		return fmt.Errorf("clusterd: config: %w", err)
	}
	return nil
}

func (c *Config) checkMeta() error {
	var faults []error
	fault := func(format string, args ...any) { faults = append(faults, fmt.Errorf(format, args...)) }
	for _, k := range slices.Sorted(maps.Keys(c.Meta)) {
		if member.Reserved(k) {
			fault("Meta: key %q is reserved", k)
		}
	}
	if n := metaSize(c.Meta); n > metaLimit {
		fault("Meta: %d bytes of keys and values, the limit is %d", n, metaLimit)
	}
	return errors.Join(faults...)
}

// checkMembership reports settings that the engine would reject or could never satisfy.
func (c *Config) checkMembership(fault func(format string, args ...any)) {
	c.checkStrategy("Downing", c.Downing, fault)
	c.checkStrategy("NextDowning", c.NextDowning, fault)
	switch d, ok := c.leaseMajority(); {
	case !ok && isLeased(c.Downing):
		fault("Downing: lease-majority requires a lease store; use lease.Majority{Store: …}")
	case ok:
		if d.Store == nil {
			fault("Downing: lease.Majority without a Store")
		}
		if least := cmp.Or(c.Timing, engine.Lan()).LeaseFor; d.Lease() < least {
			fault("Downing: the lease TTL is %v, want at least Timing.LeaseFor (%v)", d.Lease(), least)
		}
	}
	changes := c.NextDowning != nil || c.NextTiming != (engine.Timing{})
	if changes && (isLeased(c.Downing) || isLeased(c.NextDowning)) {
		fault("NextTiming, NextDowning: with lease-majority, this change requires a full cluster restart")
	}
	if now, next := cmp.Or(c.Timing, engine.Lan()), c.NextTiming; next != (engine.Timing{}) {
		if lease, beat := max(next.LeaseFor, 4*next.Heartbeat), now.Heartbeat; lease < 2*beat {
			fault("NextTiming: a lease of %v would expire between heartbeats sent every %v; change to an intermediate Timing such as Lan first", lease, beat)
		}
	}
	switch {
	case !c.NonVoting:
	case c.FoundAlone:
		fault("NonVoting: a non-voting node cannot form a cluster, so it cannot set FoundAlone")
	case !c.Symmetric && len(c.Seeds) > 0 && c.Seeds[0] == cmp.Or(c.Advertise, c.Listen):
		fault("NonVoting: the first seed %s forms the cluster, so it must vote; list a voting node first in Seeds", c.Seeds[0])
	}
	if c.MinMembers < 0 {
		fault("MinMembers %d: must not be negative", c.MinMembers)
	}
	for _, role := range slices.Sorted(maps.Keys(c.MinByRole)) {
		if c.MinByRole[role] < 0 || role == "" {
			fault("MinByRole[%q] %d: the role must not be empty and the number must not be negative", role, c.MinByRole[role])
		}
	}
	if _, err := gossip.ParseKind(c.Gossip.String()); err != nil {
		fault("Gossip: %w", err)
	}
}

// checkStrategy reports what is wrong with the strategy in a field.
func (c *Config) checkStrategy(field string, s downing.Strategy, fault func(format string, args ...any)) {
	switch s.(type) { // those with an argument; a program may bring a strategy of its own
	case downing.StaticQuorum, downing.KeepReferee:
		if _, err := downing.Parse(s.String()); err != nil {
			fault("%s: %w", field, err)
		}
	}
	switch l, ok := s.(downing.Limiter); {
	case ok && c.MinMembers > l.Limit():
		fault("MinMembers %d: %s %s allows %d members", c.MinMembers, field, l, l.Limit())
	case ok && c.NonVoting && l.Limit() == 1:
		fault("NonVoting: %s %s allows only one voter, which could never be replaced; use keep-majority", field, l)
	}
}

// checkTransport reports settings that remote.Listen would reject.
func (c *Config) checkTransport() error {
	var err error
	if t := c.Transport; t.TLS != nil || t.TLSFiles != (remote.TLSFiles{}) || t.Secrets != nil || t.SecretFile != "" || t.Plaintext ||
		t.Expose != nil || t.Dial != nil || t.DialRemembered != nil || t.Logger != nil {
		err = errors.New("in Transport, TLS, TLSFiles, Secrets, SecretFile, Plaintext, Expose, Dial, DialRemembered and Logger must be zero: the node sets them from clusterd.Config")
	}
	address := cmp.Or(c.Advertise, c.Listen)
	if checkAddress(address, false) != nil || isUnspecified(address) {
		address = "" // a fault of its own, or port 0: remote.Listen will know it
	}
	t, tlsErr := c.transport()
	return errors.Join(err, tlsErr, t.Check(address))
}

// transport returns the configuration for remote.Listen.
func (c *Config) transport() (t remote.Config, err error) {
	t = c.Transport
	t.TLS, t.TLSFiles, t.Plaintext = c.TLS, c.TLSFiles, c.Plaintext
	t.Secrets, t.SecretFile = c.JoinSecrets, c.JoinSecretFile
	t.Expose = c.Expose
	if c.DeriveTLS {
		err = derivedtls.Enable(&t, "JoinSecrets or JoinSecretFile")
	}
	return t, err
}

// withDefaults returns a copy that shares nothing with the caller's.
func (c Config) withDefaults() Config {
	c.Seeds = slices.Clone(c.Seeds)
	c.Services = slices.Clone(c.Services)
	c.Settings, c.OptionalSettings = maps.Clone(c.Settings), slices.Clone(c.OptionalSettings)
	c.Roles, c.Meta, c.MinByRole = slices.Clone(c.Roles), maps.Clone(c.Meta), maps.Clone(c.MinByRole)
	c.JoinSecrets, c.Expose = slices.Clone(c.JoinSecrets), slices.Clone(c.Expose)
	c.Downing = cmp.Or[downing.Strategy](c.Downing, downing.KeepMajority{})
	c.Timing = cmp.Or(c.Timing, engine.Lan())
	// A hand-off takes some twenty round trips, and a heartbeat is chosen to be longer than one.
	enough := max(10*time.Second, min(30*c.Timing.Heartbeat, c.Timing.Leave))
	c.LeaveTimeout = min(cmp.Or(c.LeaveTimeout, enough), math.MaxInt64/2) // sums with it must not overflow
	c.Logger = cmp.Or(c.Logger, slog.Default())
	return c
}

// info is what the node publishes of itself; kinds come from its services.
func (c *Config) info(kinds []string) member.Info {
	info := member.Info{
		Roles: c.Roles, Zone: c.Zone, Version: c.Version, Kinds: kinds, NonVoting: c.NonVoting,
	}
	if c.LeaveTimeout > c.Timing.Leave {
		info.Leaving = member.RoundLeaving(c.LeaveTimeout)
	}
	for k, v := range c.Meta {
		info.Meta = append(info.Meta, member.Pair{Key: k, Value: v})
	}
	return info.Canonical()
}

func metaSize(meta map[string]string) int {
	n := 0
	for k, v := range meta {
		n += len(k) + len(v)
	}
	return n
}

func validName(s string) bool {
	if s == "" || len(s) > 64 {
		return false
	}
	for _, r := range s {
		switch {
		case 'a' <= r && r <= 'z', 'A' <= r && r <= 'Z', '0' <= r && r <= '9', r == '-', r == '_', r == '.':
		default:
			return false
		}
	}
	return true
}

// checkAddress says what is wrong with a host:port. A bound address may leave
// out the host and use port 0.
func checkAddress(s string, bound bool) error {
	host, port, err := net.SplitHostPort(s)
	if err != nil {
		return errors.New("want host:port, such as 127.0.0.1:7001")
	}
	p, err := strconv.ParseUint(port, 10, 16)
	if err != nil {
		return fmt.Errorf("port %q: want a number from 0 to 65535", port)
	}
	if !bound && p == 0 {
		return errors.New("port 0 cannot be reached; give the real port")
	}
	if !bound && host == "" {
		return errors.New("the host is missing")
	}
	if strings.ContainsAny(host, " \t\r\n/#@") {
		return fmt.Errorf("host %q: want a host name or an IP address", host)
	}
	return nil
}

func isUnspecified(address string) bool {
	host, _, _ := net.SplitHostPort(address)
	if host == "" {
		return true
	}
	ip, err := netip.ParseAddr(host)
	return err == nil && ip.IsUnspecified()
}

func isLoopback(address string) bool {
	host, _, _ := net.SplitHostPort(address)
	if host == "localhost" {
		return true
	}
	ip, err := netip.ParseAddr(host)
	return err == nil && ip.IsLoopback()
}
