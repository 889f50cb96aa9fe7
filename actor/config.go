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
	// UID is the incarnation of this node; it must grow from one incarnation at an address to the
	// next. Zero derives it from the clock and random bits.
	UID uint64
	// Logger receives actor failures, the context logs of protoactor actors, and protoactor's
	// warnings. Nil means slog.Default().
	Logger *slog.Logger
	// Small is for tests and for programs with many systems. The system starts in microseconds and
	// takes 13 KB; protoactor's takes 9 ms and ten times the memory. Spawning by name uses 32 locks
	// instead of 1,024. protoactor's own log is dropped, and its Shutdown must not be called. Leave
	// it false for a node.
	Small bool
	// Dispatcher runs the actors: a *mailbox.Pool that several systems share, or a
	// *mailbox.Inline, which makes a system synchronous. It must outlive the
	// system, which does not close it. Nil means a pool of the system's own.
	Dispatcher pa.Dispatcher
	// Tracer records an OpenTelemetry span for each ask, tell and handling that belongs to a trace:
	// see [Context.Trace]. Nil means that nothing is traced, which costs nothing.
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

// IsTunnelAddress reports whether an address is that of a system which nobody can dial, such as a
// cluster's client. See remote.TunnelAddress.
func IsTunnelAddress(address string) bool { return strings.Contains(address, "~") }
