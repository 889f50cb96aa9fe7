package rows

import (
	"cmp"
	"context"
	"errors"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
)

// maxScanBytes ends a page of IDs early, because a store cannot read keys without their values.
const maxScanBytes = 8 << 20

// IDs implements [shardstate.FeedReader].
func (r reader) IDs(ctx context.Context, want *durablepb.IDRange) (*durablepb.IDPage, error) {
	var records, histories *durablepb.IDPage
	err := r.shard.read(func(rows source, _ shardstate.Contents) (err error) {
		if records, err = scanIDs(ctx, rows, entityTable, want); err == nil {
			histories, err = scanIDs(ctx, rows, boundsTable, want)
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	return shardstate.UniteIDs(int(want.Limit), records, histories), nil
}

// scanIDs lists the entities that have a row with a value in a table. It seeks past an entity with many timers.
func scanIDs(ctx context.Context, rows source, table key, want *durablepb.IDRange) (*durablepb.IDPage, error) {
	const maxRowsPerEntity = 8
	kind := table.text(want.Kind)
	keys := prefixed(kind + escape(want.Prefix))
	page, last, entityRows, size := new(durablepb.IDPage), want.After, 0, 0
	add := func(k key, value []byte) error {
		p := k.parse()
		switch id := p.entity().ID; {
		case id == last:
			entityRows++
		case len(value) == 0: // a deleted state
		case len(page.Ids) == int(want.Limit) || size > maxScanBytes:
			page.More = true
		default:
			page.Ids, last, entityRows = append(page.Ids, id), id, 1
		}
		size += len(value)
		return cmp.Or(p.err(), ctx.Err(), stopIf(page.More || entityRows == maxRowsPerEntity))
	}
	for !page.More {
		keys.from, entityRows = max(keys.from, kind.text(last).end()), 0
		if keys.from >= keys.to {
			break
		}
		if err := rows.scan(keys, add); !errors.Is(err, errStop) {
			return page, err
		}
	}
	return page, nil
}
