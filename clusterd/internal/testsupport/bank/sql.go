package bank

import (
	"context"
	"fmt"
	"strings"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/postgres"
	"github.com/pando-go/pando/clusterd/internal/testsupport/pgtest"
)

// Tables creates the tables of [Program.Projection]. Nothing in them prevents a duplicate booking.
const Tables = `CREATE TABLE bookings (id text COLLATE "C", transfer text, debit boolean, cents bigint);
	CREATE TABLE sums (id text COLLATE "C" PRIMARY KEY, balance bigint, bookings bigint);
	CREATE TABLE copies (LIKE sums INCLUDING ALL)`

var ledger = entity.NewProjection("ledger")

// Projection returns a handler that lists the events in one table, adds them up in another, and copies the
// states to a third.
func (p *Program) Projection(pool *pgxpool.Pool) entity.Handler {
	return entity.ProjectInto(postgres.Sink(pool), ledger,
		entity.OnEvent(p.booked, func(tx postgres.Tx, r entity.Record[booking]) error {
			_, err := tx.Exec(tx, `WITH listed AS (INSERT INTO bookings VALUES ($1, $2, $3, $4))
				INSERT INTO sums VALUES ($1, $4, 1) ON CONFLICT (id) DO UPDATE SET balance = sums.balance + $4, bookings = sums.bookings + 1`,
				r.ID, r.Value.Transfer, r.Value.Debit, r.Value.Cents)
			return err
		}),
		entity.OnState(p.accounts, func(tx postgres.Tx, r entity.Record[*Account]) error {
			_, err := tx.Exec(tx, `INSERT INTO copies VALUES ($1, $2, $3)
				ON CONFLICT (id) DO UPDATE SET balance = $2, bookings = $3`, r.ID, r.Value.Balance, r.Value.Bookings)
			return err
		}),
	)
}

// AuditSQL is [Books.Audit] for the PostgreSQL backend. It also checks that the database holds no pending
// work, and that its states, histories and projected tables agree.
func (b *Books) AuditSQL(via entity.Caller, db *pgtest.Server) (lost int) {
	const (
		states = `SELECT id, (state->'Balance')::bigint AS balance, (state->'Bookings')::bigint AS bookings FROM pando.entities WHERE kind = 'account'`
		events = `SELECT id, e->>'Transfer', (e->'Debit')::boolean, (e->'Cents')::bigint AS cents FROM (SELECT id, json_text::jsonb AS e FROM pando.history) h`
	)
	b.t.Helper()
	lost = b.Audit(via)
	db.Await(b.t, `NOT EXISTS (SELECT FROM pando.outbox) AND NOT EXISTS (SELECT FROM pando.timers WHERE kind = 'account')`)
	ctx, cancel := context.WithTimeout(b.t.Context(), patience)
	defer cancel()
	b.must(ledger.WaitAll(ctx, via))
	var listed []string
	for id, a := range b.list(via) {
		listed = append(listed, fmt.Sprintf(`('%s', %d, %d)`, id, a.Balance, a.Bookings))
	}
	b.wantSameRows(db, states, `VALUES `+strings.Join(listed, ", "))
	b.wantSameRows(db, states, `SELECT id, sum(cents), count(*) FROM (`+events+`) e GROUP BY id`)
	b.wantSameRows(db, states, `TABLE sums`)
	b.wantSameRows(db, states, `TABLE copies`)
	b.wantSameRows(db, events, `TABLE bookings`)
	return lost
}

func (b *Books) wantSameRows(db *pgtest.Server, left, right string) {
	b.t.Helper()
	const difference = `SELECT string_agg(d::text, ' ') FROM ((%[1]s EXCEPT ALL %[2]s) UNION ALL (%[2]s EXCEPT ALL %[1]s) LIMIT 10) d`
	if rows := db.Query(b.t, fmt.Sprintf(difference, left, right)); rows != "" {
		b.t.Errorf("only one of these queries has the rows %s:\n%s\n%s", rows, left, right)
	}
}
