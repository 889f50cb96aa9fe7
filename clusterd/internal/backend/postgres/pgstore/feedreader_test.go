package pgstore

import (
	"errors"
	"testing"

	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
)

func TestSystemFeedIsReadOnlyInTheEpochOfItsRun(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	tx := f.db.beginRead()
	f.want("error", tx.run(t.Context()), "<nil>")
	epoch := tx.epoch
	reader := must(f.db.LoadShards(t.Context(), epoch, []int{0}))[0].FeedReader().(feedReader)
	f.want("the reader has the epoch", reader.epoch == epoch, "true")
	must(reader.Entries(t.Context(), 0, 1))
	reader.epoch--
	_, err := reader.Entries(t.Context(), 0, 1)
	f.want("a stale reader fails", errors.Is(err, shardstate.ErrStaleReader), "true")
}
