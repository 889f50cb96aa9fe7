package pgstore

import (
	"context"
	"fmt"
	"strings"
	"unicode"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

// These queries return the first $4 IDs of the kind $1 between $2 and $3.
var (
	stateIDsSQL   = `SELECT id FROM pando.entities WHERE kind = $1 AND id BETWEEN $2 AND $3 ORDER BY id LIMIT $4`
	timerIDsSQL   = distinctIDsSQL("pando.timers", "true")
	mapIDsSQL     = distinctIDsSQL("pando.maps", "true")
	historyIDsSQL = distinctIDsSQL("pando.history", `EXISTS (`+historyRows("f.id")+`id = f.id OFFSET 0)`)
)

// distinctIDsSQL makes one index lookup for each entity f, however many rows it has in the table.
func distinctIDsSQL(table, condition string) string {
	return fmt.Sprintf(`WITH RECURSIVE found AS (
			(SELECT id FROM %[1]s WHERE kind = $1 AND id BETWEEN $2 AND $3 ORDER BY id LIMIT 1)
			UNION ALL SELECT n.id FROM found f, LATERAL (
				SELECT id FROM %[1]s WHERE kind = $1 AND id > f.id AND id <= $3 ORDER BY id LIMIT 1) n)
		SELECT id FROM found f WHERE %[2]s LIMIT $4`, table, condition)
}

// highestID has the maximum length of an ID.
var highestID = strings.Repeat(string(unicode.MaxRune), 128)

// IDs returns the IDs of the whole database for the first shard, and none for the others. Timers and maps
// have no index by shard and ID, and one round trip serves all shards.
func (r feedReader) IDs(ctx context.Context, want *durablepb.IDRange) (*durablepb.IDPage, error) {
	all := new(durablepb.IDPage)
	if r.shard != 0 {
		return all, nil
	}
	var id string
	from := max(want.Prefix, want.After+"\x01") // IDs contain no NUL
	tx := r.db.beginRead().inEpoch(r.epoch)
	for _, sql := range []string{stateIDsSQL, timerIDsSQL, historyIDsSQL, mapIDsSQL} {
		tx.queue(sql, typed.DeclaredName(want.Kind), from, want.Prefix+highestID, int(want.Limit)+1).
			each([]any{&id}, func() { all.Ids = append(all.Ids, id) })
	}
	if err := tx.run(ctx); err != nil {
		return nil, err
	}
	return shardstate.UniteIDs(int(want.Limit), all), nil
}
