package pgstore

import (
	"fmt"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/pando-go/pando/clusterd/entity/postgres/postgrestest"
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
	if _, err := Open(t.Context(), pool, Config{}); !strings.Contains(fmt.Sprint(err), readOnlyAdvice) {
		t.Errorf("Open: got %v, want %q", err, readOnlyAdvice)
	}
	if _, err := db.LoadEntities(t.Context(), []shardstate.Key{{}}); !strings.Contains(fmt.Sprint(err), "during recovery") {
		t.Errorf("LoadEntities: got %v, want a refusal", err)
	}
}
