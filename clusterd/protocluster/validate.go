package protocluster

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"net"
	"reflect"
	"slices"

	"github.com/asynkron/protoactor-go/cluster"
)

var errUnpaired = errors.New("pass a Provider and its own Lookup to cluster.Configure; neither works with another implementation")

// validate reports everything in the configuration of c that cannot work.
func (p *Provider) validate(c *cluster.Cluster, client bool) error {
	var errs []error
	if c.Config.IdentityLookup != p.Lookup() {
		errs = append(errs, errUnpaired)
	}
	if grpc, node := c.ActorSystem.Address(), cmp.Or(p.cfg.Advertise, p.cfg.Listen); isLocalOnly(grpc) && !isLocalOnly(node) {
		errs = append(errs, fmt.Errorf("the node advertises %s, but other machines cannot reach the gRPC address %s; use remote.WithAdvertisedHost", node, grpc))
	}
	if client {
		return errors.Join(errs...)
	}
	if _, _, ok := splitAddress(c.ActorSystem.Address()); !ok {
		errs = append(errs, fmt.Errorf("the advertised gRPC address is %q, want host:port", c.ActorSystem.Address()))
	}
	standard := cluster.Configure("", nil, nil, nil).MemberStrategyBuilder
	if reflect.ValueOf(c.Config.MemberStrategyBuilder).Pointer() != reflect.ValueOf(standard).Pointer() {
		errs = append(errs, errors.New("a custom MemberStrategyBuilder is not supported, because Pando places the grains"))
	}
	for _, name := range slices.Sorted(maps.Keys(c.Config.Kinds)) {
		kind := c.Config.Kinds[name]
		if kind.StrategyBuilder != nil {
			errs = append(errs, fmt.Errorf("kind %q: a member strategy is not supported, because Pando places the grains", name))
		}
		if err := checkProps(kind.Props); err != nil {
			errs = append(errs, fmt.Errorf("kind %q: %w", name, err))
		}
	}
	return errors.Join(errs...)
}

// isLocalOnly reports whether a connection to address can only reach the caller's own machine.
func isLocalOnly(address string) bool {
	host, _, _ := net.SplitHostPort(address)
	ip := net.ParseIP(host)
	return host == "" || host == "localhost" || ip.IsLoopback() || ip.IsUnspecified()
}
