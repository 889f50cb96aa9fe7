package pgstore

import (
	"errors"
	"testing"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/pando-go/pando/clusterd/entity/postgres/postgrestest"
	"github.com/pando-go/pando/clusterd/internal/backend/postgres/connpool"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
)

func TestSystemStandbyIsNeitherOpenedNorRead(t *testing.T) {
	longtest.Only(t)
	server := postgrestest.Start(t)
	pool := must(pgxpool.New(t.Context(), server.URL()))
	defer pool.Close()
	db := must(Open(t.Context(), pool, Config{}))
	must(pool.Exec(t.Context(), "SELECT lo_create(1); SELECT lo_export(1, 'standby.signal')"))
	must(pool.Exec(t.Context(), "CHECKPOINT"))
	server.Restart(t)
	pool.Reset()
	if _, err := Open(t.Context(), pool, Config{}); !errors.Is(err, connpool.ErrReadOnly) {
		t.Errorf("Open: got %v, want %q", err, connpool.ErrReadOnly)
	}
	if _, err := db.LoadEntities(t.Context(), 0, []shardstate.Key{{}}); !errors.Is(err, connpool.ErrReadOnly) {
		t.Errorf("LoadEntities: got %v, want a refusal", err)
	}
}
