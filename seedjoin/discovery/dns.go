package discovery

import (
	"context"
	"errors"
	"fmt"
	"net"
	"strconv"
	"strings"
)

// DNS is a Source that looks up the A records of a name, such as that of a headless
// Kubernetes service, or its AAAA records if it has no A records. All contact points
// have the same port.
//
// It returns IP addresses. Nodes that use TLS must therefore advertise their IP addresses, or have
// certificates of their own that cover them. For nodes that advertise names, use [SRV].
type DNS struct {
	Name   string // required
	Port   int    // required
	Server string // host:port of a DNS server; empty selects the system resolver
}

// Discover resolves the name and returns its addresses.
func (d DNS) Discover(ctx context.Context) ([]string, error) {
	if d.Name == "" || d.Port < 1 || d.Port > 65535 {
		return nil, fmt.Errorf("%w: DNS needs a Name and a Port", ErrConfig)
	}
	// One after the other: asked for both, a resolver is content with either answer,
	// and a server that fails for one kind of record would make half a list.
	for _, family := range []string{"ip4", "ip6"} {
		ips, err := resolver(d.Server).LookupNetIP(ctx, family, d.Name)
		if err = lookupError(err, d.Server); err != nil {
			return nil, err
		}
		var list []string
		for _, ip := range ips {
			list = append(list, net.JoinHostPort(ip.Unmap().String(), strconv.Itoa(d.Port)))
		}
		if len(list) > 0 {
			return list, nil
		}
	}
	return nil, nil
}

// SRV is a Source that looks up the SRV records of a name, which have host names and ports. The
// host names are not resolved.
//
// Nodes that use TLS must advertise exactly those names, without the final dot, or have certificates of
// their own that cover them. For nodes that advertise IP addresses, use [DNS]. Without TLS, nodes are
// found whether they advertise a name or an IP address.
type SRV struct {
	Name   string // the full name, such as _pando._tcp.pando.default.svc.cluster.local; required
	Server string // host:port of a DNS server; empty selects the system resolver
}

// Discover looks up the SRV records and returns their targets.
func (s SRV) Discover(ctx context.Context) ([]string, error) {
	if s.Name == "" {
		return nil, fmt.Errorf("%w: SRV needs a Name", ErrConfig)
	}
	_, records, err := resolver(s.Server).LookupSRV(ctx, "", "", s.Name)
	if err != nil {
		return nil, lookupError(err, s.Server)
	}
	var list []string
	for _, r := range records {
		list = append(list, net.JoinHostPort(strings.TrimSuffix(r.Target, "."), strconv.Itoa(int(r.Port))))
	}
	return list, nil
}

// resolver asks one server, or those of the system.
func resolver(server string) *net.Resolver {
	if server == "" {
		return net.DefaultResolver
	}
	return &net.Resolver{PreferGo: true, Dial: func(ctx context.Context, network, _ string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, network, server)
	}}
}

// lookupError wraps the error of a lookup. It returns nil for a name that does not exist: a service
// whose pods have not started has no records. It also does for a name in the hosts file that has
// only addresses of the other family, which net reports as an AddrError.
func lookupError(err error, server string) error {
	dns, isDNS := errors.AsType[*net.DNSError](err)
	switch {
	case err == nil, isDNS && dns.IsNotFound, !isDNS && errors.As(err, new(*net.AddrError)):
		return nil
	case isDNS && server != "": // net names the server of the system, which was not asked
		named := *dns
		named.Server, err = server, &named
	}
	return fmt.Errorf("discovery: %w", err)
}
