package actor

import (
	"cmp"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"strings"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"
	"go.opentelemetry.io/otel/trace"
)

// Config configures a System. The zero value suits a single-process program.
type Config struct {
	// Name is the cluster's name, as it appears in refs: 1 to 64 letters, digits, dots, dashes and
	// underscores. Empty means "local".
	Name string
	// Address is the host:port at which other nodes reach this system. Empty
	// means that it serves this process only.
	Address string
	// UID identifies this incarnation of the node. It must be greater than the UID of every earlier
	// incarnation at the same address. If zero, it is derived from the clock and random bits.
	UID uint64
	// Logger receives actor failures, the context logs of protoactor actors, and protoactor's
	// warnings. Nil means slog.Default().
	Logger *slog.Logger
	// Small selects a lightweight system, for tests and for programs that create many systems. A
	// small system starts much faster than a standard protoactor system, and needs only a fraction
	// of the memory. Its name registry has 32 locks instead of 1,024, protoactor's own log is
	// discarded, and protoactor's Shutdown must not be called. Leave Small false for a cluster
	// node.
	Small bool
	// Dispatcher runs the actors. Use a *mailbox.Pool to share workers between systems, or a
	// *mailbox.Inline to make the system synchronous. The dispatcher must outlive the system, which
	// does not close it. If nil, the system creates its own pool.
	Dispatcher pa.Dispatcher
	// Tracer records an OpenTelemetry span for each ask, tell and handler call that is part of a
	// trace; see [Context.Trace]. If nil, tracing is disabled and has no overhead.
	Tracer trace.Tracer
}

// withDefaults returns a copy in which defaults stand for zero values.
func (c Config) withDefaults() Config {
	c.Name = cmp.Or(c.Name, "local")
	if c.UID == 0 {
		c.UID = uint64(time.Now().UnixMilli())<<20 | rand.Uint64N(1<<20)
	}
	c.Logger = cmp.Or(c.Logger, slog.Default())
	return c
}

// validate reports all faults at once.
func (c Config) validate() error {
	return errors.Join(validateName(c.Name), validateAddress(c.Address))
}

func validateName(name string) error {
	bad := func(r rune) bool {
		return !(r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z' || r >= '0' && r <= '9' || strings.ContainsRune("._-", r))
	}
	if len(name) > 64 || strings.ContainsFunc(name, bad) {
		return fmt.Errorf("actor: cluster name %q must be 1 to 64 letters, digits, dots, dashes and underscores", name)
	}
	return nil
}

func validateAddress(address string) error {
	switch {
	case address == EntityAddress || address == noHost || strings.HasPrefix(address, "$"):
		return fmt.Errorf("actor: address %q is reserved", address)
	case len(address) > 300 || strings.ContainsFunc(address, notAddress):
		return fmt.Errorf("actor: address %q is not a host:port", address)
	}
	return nil
}

func notAddress(r rune) bool { return r <= ' ' || r == 0x7f || strings.ContainsRune("/@#%?", r) }

// quietLogger returns the logger for protoactor, which passes it on to actors. It drops
// protoactor's own records below Warn: those at start, and those about what this package reports
// itself.
func quietLogger(l *slog.Logger) *slog.Logger { return slog.New(&warnHandler{l.Handler()}) }

// IsTunnelAddress reports whether address belongs to a system that cannot be dialed, such as a
// cluster client. See remote.TunnelAddress.
//
// It is for Pando's own packages.
func IsTunnelAddress(address string) bool { return strings.Contains(address, "~") }
