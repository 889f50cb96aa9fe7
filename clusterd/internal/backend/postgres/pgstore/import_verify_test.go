package pgstore

import (
	"cmp"
	"errors"
	"fmt"
	"testing"

	"github.com/jackc/pgx/v5"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
)

// fullSnapshot has a value for every column that an import writes.
func fullSnapshot() *durablepb.Shard {
	kind, data := storedKind("k"), []byte("data")
	outcome := &durablepb.Outcome{Status: durablepb.Outcome_OK, Result: data}
	return &durablepb.Shard{
		Run: 3,
		Kinds: []*durablepb.Kind{{Name: kind, Entities: []*durablepb.Entity{
			{Id: "json", State: joinState(2, []byte("{}"))},
			{Id: "binary", State: joinState(2, data)},
			{Id: "mapped", Maps: []*durablepb.MapInfo{{Name: "m", Id: importedMap, Count: 3, Bytes: 9, HighestKey: []byte("b")}}},
			{Id: "stateless", Timers: []*durablepb.Timer{{Name: "t", Due: 50, Run: 2, Seq: 4, Type: "m", Data: data}}},
		}}},
		Sent:  9,
		Sends: []*durablepb.Send{{Number: 7, Kind: kind, Id: "json", Type: "m", Since: 5, Data: data}},
		Received: []*durablepb.Received{
			{Shard: 0, Low: 10, Last: []*durablepb.Confirmed{{Kind: kind, Id: "json", Number: 15}, {Kind: kind, Id: "binary", Number: 4}}},
			{Shard: 1, Low: 20},
		},
		Ledger: &durablepb.Ledger{
			Time: 30, Floor: 20,
			Sessions: []*durablepb.Receipt{{Session: 5, Number: 6, Expiry: 40, Outcome: outcome}},
			Keys: []*durablepb.Receipt{
				{Key: "key", Target: &durablepb.Target{Kind: kind, Id: "other", Method: "m"}, KeyExpiry: 60, Fingerprint: data, Outcome: outcome},
			},
		},
		FeedState: &durablepb.FeedState{Last: 20, Trimmed: 3},
		Feed:      []*durablepb.FeedEntry{{Number: 8, Kind: kind, Id: "json", Name: "e", Time: 9, Data: data}},
		History: []*durablepb.FeedEntry{
			{Number: 5, Kind: kind, Id: "json", Name: "e", Time: 6, Data: []byte("{}"), Json: true},
			{Number: 8, Kind: kind, Id: "json", Name: "e", Time: 9, Data: data},
		},
	}
}

var importedMap = []byte("0123456789abcdef")

func importedItems() Part {
	return Part{Maps: []MapItems{{importedMap, []*durablepb.Item{{}, {Key: []byte("a"), Value: []byte("{}")}, {Key: []byte("b"), Value: []byte("data")}}}}}
}

// columnChanges returns statements that each change one column of the imported data. It reads the
// catalog, so that a new column is covered too.
func columnChanges(t *testing.T, tx pgx.Tx) (changes []string) {
	byType := map[string][]string{"integer": {"+ 1", "- 1"}, "bigint": {"+ 1", "- 1"}, "text": {"|| ' '"}, "bytea": {"|| ' '"}, "boolean": {"IS FALSE"}}
	var table, column, sqlType string
	must(pgx.ForEachRow(must(tx.Query(t.Context(), `SELECT table_name::text, column_name::text, data_type::text FROM information_schema.columns
		WHERE table_schema = 'pando' AND is_generated = 'NEVER' AND (table_name <> 'shards' OR column_name = 'run')
			AND table_name NOT IN ('migrations', 'cluster', 'commits', 'erasures', 'projection_offsets', 'join_secret', 'bookkeeping', 'dropped_maps') ORDER BY 1, 2`)),
		[]any{&table, &column, &sqlType}, func() error {
			if byType[sqlType] == nil {
				return fmt.Errorf("cannot change %s.%s of type %s", table, column, sqlType)
			}
			for _, change := range byType[sqlType] {
				changes = append(changes, fmt.Sprintf("UPDATE pando.%s SET %s = %[2]s %s", table, column, change))
			}
			return nil
		}))
	if len(changes) == 0 {
		t.Fatal("the catalog lists no columns")
	}
	return changes
}

func TestSystemImportVerifiesEveryColumn(t *testing.T) {
	ctx := t.Context()
	im := must(BeginImport(ctx, newPool(t), Config{Shards: 1}))
	defer im.Close()
	if err := cmp.Or(im.Shard(ctx, 0, fullSnapshot()), im.Add(ctx, 0, importedItems())); err != nil {
		t.Fatal(err)
	}
	verify := func() error {
		return cmp.Or(im.db.verifySnapshot(ctx, 0, fullSnapshot()), im.db.verifyPart(ctx, 0, importedItems()), im.VerifyCounts(ctx))
	}
	tx := im.db.outer
	must(tx.Exec(ctx, `SAVEPOINT intact`))
	for _, change := range append(columnChanges(t, tx),
		`UPDATE pando.received SET low = low + 1 WHERE sender = 0`,
		`UPDATE pando.received SET low = low - 1 WHERE sender = 0`,
		`UPDATE pando.received SET low = low + 1 WHERE sender = 1`,
		`UPDATE pando.received SET low = low - 1 WHERE sender = 1`,
		`DELETE FROM pando.received WHERE sender = 1`,
		`INSERT INTO pando.received VALUES (0, 1, 25, 20, 'k', 'stray receiver')`,
		`INSERT INTO pando.received VALUES (0, 2, 25, 20, 'k', 'stray sender')`,
		`UPDATE pando.marks SET value = value + 1 WHERE name = 'sent'`,
		`UPDATE pando.marks SET value = value - 1 WHERE name = 'sent'`,
		`UPDATE pando.marks SET value = value - 1 WHERE name = 'floor'`,
		`INSERT INTO pando.dropped_maps SELECT map_id FROM pando.maps`,
		`INSERT INTO pando.items SELECT map_id, 'stray', '1' FROM pando.maps`,
		`INSERT INTO pando.erasures VALUES ('k', 'binary', 100)`,
	) {
		must(tx.Exec(ctx, change))
		if err := verify(); !errors.Is(err, errMismatch) {
			t.Errorf("%s: got %v, want a mismatch", change, err)
		}
		must(tx.Exec(ctx, `ROLLBACK TO intact`))
	}
	if err := verify(); err != nil {
		t.Errorf("without a change: %v", err)
	}
}
