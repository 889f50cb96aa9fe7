// Package endpoint helps the samples serve clients: it checks address flags, reloads TLS
// certificates and limits connections.
package endpoint

import (
	"errors"
	"net"
	"strconv"
	"strings"

	"github.com/pando-go/pando/actor/proclimit"
	"github.com/pando-go/pando/examples/internal/cli"
	"github.com/pando-go/pando/examples/internal/launcher"
)

// Check refuses an address that is not HOST:PORT. The error names flagName.
func Check(flagName, address string) error { return check(flagName, address, 1) }

// CheckAnyPort is Check, but allows port 0, for a listener whose address is logged.
func CheckAnyPort(flagName, address string) error { return check(flagName, address, 0) }

func check(flagName, address string, least uint64) error {
	if address == "" {
		return cli.Usagef("-%s is missing: specify an address such as 127.0.0.1:7001", flagName)
	}
	_, port, err := net.SplitHostPort(address)
	if err != nil {
		return cli.Usagef("-%s %q is not HOST:PORT", flagName, address)
	}
	if n, err := strconv.ParseUint(port, 10, 16); err != nil || n < least {
		return cli.Usagef("-%s %q: %q is not a port from 1 to 65535", flagName, address, port)
	}
	return nil
}

// Next returns the address n ports further on.
func Next(flagName, address string, n int) (string, error) {
	host, port, err := net.SplitHostPort(address)
	if err != nil {
		return "", cli.Usagef("-%s %q is not HOST:PORT", flagName, address)
	}
	p, err := strconv.Atoi(port)
	if err != nil || p+n > 65535 {
		return "", cli.Usagef("-%s %s: port would exceed 65535", flagName, address)
	}
	return net.JoinHostPort(host, strconv.Itoa(p+n)), nil
}

// CheckDistinct refuses an address that occurs twice among -clients, -listen and -admin.
func CheckDistinct(clients, listen, admin []string) error {
	flags := map[string]string{} // by address
	for _, f := range []struct {
		name      string
		addresses []string
	}{{"clients", clients}, {"listen", listen}, {"admin", admin}} {
		for _, a := range f.addresses {
			if other, ok := flags[a]; ok && a != "" {
				return cli.Usagef("%s is used by both -%s and -%s: choose addresses further apart", a, other, f.name)
			}
			flags[a] = f.name
		}
	}
	return nil
}

// Split splits at commas and drops empty parts.
func Split(s string) []string {
	return strings.FieldsFunc(s, func(r rune) bool { return r == ',' || r == ' ' })
}

// ListenError turns an error of Listen into a usage error.
func ListenError(flagName, address string, err error) error {
	switch {
	case errors.Is(err, launcher.ErrAddressInUse):
		return cli.Usagef("%s is in use by another process: choose another address with -%s", address, flagName)
	case errors.Is(err, launcher.ErrNoSuchAddress):
		return cli.Usagef("%s is not an address of this machine: choose another one with -%s", address, flagName)
	case errors.Is(err, launcher.ErrForbidden):
		return cli.Usagef("permission denied for %s: choose another port with -%s", address, flagName)
	}
	return cli.Usagef("cannot listen on %s (-%s): %s", address, flagName, err)
}

// Reachable returns where clients reach a listener. For a wildcard listener it takes the host of
// advertised.
func Reachable(listener net.Addr, advertised string) (host string, port int) {
	tcp, ok := listener.(*net.TCPAddr)
	if !ok {
		return "", 0
	}
	host = tcp.IP.String()
	if tcp.IP.IsUnspecified() {
		if h, _, err := net.SplitHostPort(advertised); err == nil {
			host = h
		}
	}
	return host, tcp.Port
}

// CheckFree listens briefly on all addresses, so that a launcher fails before it starts any node.
func CheckFree(flagName string, addresses []string) error {
	for _, a := range addresses {
		l, err := net.Listen("tcp", a)
		if err != nil {
			return ListenError(flagName, a, err)
		}
		defer l.Close() // all are held until the last one was tried
	}
	return nil
}

// MaxClients caps the number of clients by the limit on open files, and reports whether all fit.
func MaxClients(clients int) (most int, all bool) {
	most = min(clients, proclimit.Files().Clients())
	return most, most == clients
}
