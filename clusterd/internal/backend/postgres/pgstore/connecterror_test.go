package pgstore

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"os"
	"strings"
	"syscall"
	"testing"

	"github.com/jackc/pgx/v5/pgxpool"
)

func TestConnectErrorIsOneLine(t *testing.T) {
	refused := syscall.ECONNREFUSED
	cfg := must(pgxpool.ParseConfig("postgres://app@db.invalid:5432/shop?sslmode=prefer"))
	cfg.ConnConfig.LookupFunc = func(context.Context, string) ([]string, error) { return []string{"::1", "127.0.0.1"}, nil }
	cfg.ConnConfig.DialFunc = func(_ context.Context, network, address string) (net.Conn, error) {
		to := net.TCPAddrFromAddrPort(netip.MustParseAddrPort(address))
		return nil, &net.OpError{Op: "dial", Net: network, Addr: to, Err: os.NewSyscallError("connect", refused)}
	}
	pool := must(pgxpool.NewWithConfig(t.Context(), cfg))
	defer pool.Close()
	_, openErr := Open(t.Context(), pool, Config{})
	_, importErr := BeginImport(t.Context(), pool, Config{})
	_, readErr := NewSink(pool, "").Offsets(t.Context(), "p", []int{0})
	commitErr := NewSink(pool, "").CommitAll(t.Context(), "p", nil)
	want := "cannot connect to ::1 or 127.0.0.1: " + refused.Error()
	for _, err := range []error{openErr, importErr, readErr, commitErr} {
		if !errors.Is(err, refused) || !strings.HasSuffix(err.Error(), want) || strings.Contains(err.Error(), "\n") {
			t.Errorf("got %q, want one line that ends with %q", err, want)
		}
	}
}
