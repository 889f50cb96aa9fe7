package connpool

import (
	"bytes"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgproto3"

	"github.com/pando-go/pando/clusterd/internal/testsupport/pgtest"
)

func TestChangedTraceFormatIsRefused(t *testing.T) {
	if err := checkDriver(); err != nil {
		t.Errorf("the required version of pgx: %v", err)
	}
	for text, want := range map[string]error{"NoticeResponse": errUnreadableTrace, "CommandComplete": errUnreadableTrace, "\t": nil} {
		got := checkTracer(func(reply ...pgproto3.BackendMessage) []byte {
			return bytes.ReplaceAll(traceReply(reply...), []byte(text), []byte("?"))
		})
		if got != want {
			t.Errorf("a trace without %q: got %v, want %v", text, got, want)
		}
	}
}

func confirmsOnlyTracedCommits(t *testing.T, server *pgtest.Server) {
	ctx := t.Context()
	for _, mode := range []string{"cache_statement", "cache_describe", "describe_exec", "exec", "simple_protocol"} {
		p := open(t, server.URL()+"&default_query_exec_mode="+mode)
		for _, sql := range []string{"SELECT 1", "DO $$ BEGIN RAISE WARNING 'before the commit'; END $$"} {
			if err := p.send(Write, Timeout, sql); err != nil {
				t.Errorf("%s: Send %q: %v", mode, sql, err)
			}
		}
		if err := p.Transact(ctx, Write, func(pgx.Tx) error { return nil }); err != nil {
			t.Errorf("%s: Transact: %v", mode, err)
		}
	}

	tx := must(open(t, server.URL()).Begin(ctx, Write, Timeout))
	defer tx.Close(nil)
	err := tx.conn.confirm(func() error {
		tx.conn.PgConn().Frontend().Untrace()
		return tx.Tx.Commit(ctx)
	})
	if err == nil {
		t.Error("a commit whose reply was not traced counts as confirmed")
	}
}
