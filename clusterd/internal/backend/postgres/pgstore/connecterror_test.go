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

	"github.com/jackc/pgx/v5/pgproto3"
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

// serveMock sends one reply to the startup message of a connection, and another to each query.
func serveMock(conn net.Conn, startup, query []pgproto3.BackendMessage) {
	defer conn.Close()
	server := pgproto3.NewBackend(conn, conn)
	_, err := server.ReceiveStartupMessage()
	for reply := startup; err == nil; reply = query {
		for _, m := range reply {
			server.Send(m)
		}
		if err = server.Flush(); err == nil {
			_, err = server.Receive()
		}
	}
}

func TestConnectErrorNamesTheCause(t *testing.T) {
	ready := &pgproto3.ReadyForQuery{TxStatus: 'I'}
	for _, tt := range []struct {
		attrs, value string // the value of target_session_attrs, and the result of the query that checks it
		refusal      string // of PgBouncer
		want         string
	}{
		{attrs: "read-write", value: "on", want: "it is a standby or read-only"},
		{attrs: "primary", value: "t", want: "it is a standby or read-only"},
		{attrs: "read-only", value: "off", want: "it is a primary"},
		{attrs: "standby", value: "f", want: "it is a primary"},
		{attrs: "any", refusal: "no more connections allowed (max_client_conn)", want: "pooler has too many connections"},
		{attrs: "any", refusal: "client connections exceeded (max_db_client_connections)", want: "pooler has too many connections"},
		{attrs: "any", refusal: "no such database: secret", want: "pooler may not know the user, the database"},
	} {
		startup := []pgproto3.BackendMessage{&pgproto3.AuthenticationOk{}, ready}
		if tt.refusal != "" {
			startup = []pgproto3.BackendMessage{&pgproto3.ErrorResponse{Severity: "FATAL", Code: "08P01", Message: tt.refusal}}
		}
		cfg := must(pgxpool.ParseConfig("postgres://app:secret@127.0.0.1/shop?sslmode=disable&target_session_attrs=" + tt.attrs))
		cfg.ConnConfig.DialFunc = func(context.Context, string, string) (net.Conn, error) {
			client, server := net.Pipe()
			go serveMock(server, startup, []pgproto3.BackendMessage{
				&pgproto3.RowDescription{Fields: []pgproto3.FieldDescription{{Name: []byte("value"), DataTypeOID: 25}}},
				&pgproto3.DataRow{Values: [][]byte{[]byte(tt.value)}}, &pgproto3.CommandComplete{CommandTag: []byte("SHOW")}, ready,
			})
			return client, nil
		}
		pool := must(pgxpool.NewWithConfig(t.Context(), cfg))
		_, err := Open(t.Context(), pool, Config{})
		if err == nil || !strings.Contains(err.Error(), tt.want) || strings.Contains(err.Error(), "secret") {
			t.Errorf("%s %s: got %v, want %q and no password", tt.attrs, tt.refusal, err, tt.want)
		}
		pool.Close()
	}
}
