// Package endpoint has what the samples' servers for clients share: addresses in flags, TLS with
// certificates that may be renewed, and how many connections a process may have.
package endpoint

import (
	"errors"
	"net"
	"strconv"
	"strings"

	"github.com/pando-go/pando/examples/internal/cli"
	"github.com/pando-go/pando/examples/internal/launcher"
)

// Check refuses what is not HOST:PORT; flagName is the flag to name.
func Check(flagName, address string) error { return check(flagName, address, 1) }

// CheckPage is Check for a page whose address the log tells: port 0 is any free one.
func CheckPage(flagName, address string) error { return check(flagName, address, 0) }

func check(flagName, address string, least uint64) error {
	if address == "" {
		return cli.Usagef("-%s is missing: give it an address such as 127.0.0.1:7001", flagName)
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
		return "", cli.Usagef("-%s %s: ports end at 65535", flagName, address)
	}
	return net.JoinHostPort(host, strconv.Itoa(p+n)), nil
}

// Apart refuses an address that two of the flags -clients, -listen and -admin give away.
func Apart(clients, listen, admin []string) error {
	flags := map[string]string{} // by address
	for _, f := range []struct {
		name      string
		addresses []string
	}{{"clients", clients}, {"listen", listen}, {"admin", admin}} {
		for _, a := range f.addresses {
			if other, ok := flags[a]; ok && a != "" {
				return cli.Usagef("%s is both -%s and -%s: choose addresses further apart", a, other, f.name)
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

// Taken explains an address that cannot be listened on.
func Taken(flagName, address string, err error) error {
	switch {
	case errors.Is(err, launcher.ErrAddressInUse):
		return cli.Usagef("%s is taken by another process: choose another address with -%s", address, flagName)
	case errors.Is(err, launcher.ErrNoSuchAddress):
		return cli.Usagef("%s is no address of this machine: choose another one with -%s", address, flagName)
	case errors.Is(err, launcher.ErrForbidden):
		return cli.Usagef("%s may not be used by this user: choose another port with -%s", address, flagName)
	}
	return cli.Usagef("cannot listen on %s (-%s): %s", address, flagName, err)
}

// Reachable is the host at which clients reach a listener: what it listens on,
// or, if that is every address of the machine, advertised's host.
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

// Free tries all addresses before anything starts, so that no half of a
// cluster is left behind.
func Free(flagName string, addresses []string) error {
	for _, a := range addresses {
		l, err := net.Listen("tcp", a)
		if err != nil {
			return Taken(flagName, a, err)
		}
		defer l.Close() // all are held until the last one was tried
	}
	return nil
}

// forMembers is how many open files clients leave to the connections between members, to
// the store and to the log.
const forMembers = 128

// Fit returns how many clients this process can serve, as many as asked for at most, and
// whether that is all of them: each takes an open file.
func Fit(clients int) (most int, all bool) { return fit(clients, openFiles()) }

func fit(clients, files int) (most int, all bool) {
	most = files - min(forMembers, files/2)
	if files == 0 || clients <= most { // 0: nobody knows
		return clients, true
	}
	return most, false
}
