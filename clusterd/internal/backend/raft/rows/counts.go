package rows

import (
	"fmt"
	"slices"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/storage/storeformat"
)

// countedTables gives the order of the counts in the meta row. keyTable is missing, because a replica cannot
// tell without a read whether an idempotency key replaces an expired one.
var countedTables = [...]key{
	sessionTable, recordKeyTable, sendTable, receivedTable, recordTable,
	entityTable, dueTable, feedTable, boundsTable, historyTable, itemTable,
}

var errSurplus = fmt.Errorf("%w: a deleted row has reappeared", storeformat.ErrDamaged)

// rowCounts has the number of live rows in each of countedTables. It reveals rows that a store has lost.
type rowCounts [len(countedTables)]int64

func storedCounts(meta *durablepb.Meta) (c rowCounts) {
	copy(c[:], meta.RowCounts)
	return c
}

func (c *rowCounts) add(table key, n int) {
	if i := slices.Index(countedTables[:], table); i >= 0 {
		c[i] += int64(n)
	}
}

func (c *rowCounts) set(table key, n int) { c[slices.Index(countedTables[:], table)] = int64(n) }

// with completes the encoder's counts with those that only the state knows.
func (c rowCounts) with(state shardstate.RowCounts) rowCounts {
	c.set(sessionTable, state.Sessions)
	c.set(recordKeyTable, state.Keys)
	c.set(sendTable, state.Sends)
	c.set(receivedTable, state.Received)
	c.set(feedTable, state.MinFeed)
	return c
}

// verify compares the rows that were found in the tables before end with the expected ones. Only resident
// tables must match exactly. There, a surplus could be events that a snapshot already includes.
func (c rowCounts) verify(want rowCounts, end key) error {
	for i, table := range countedTables {
		switch {
		case table < end && c[i] < want[i]:
			return damaged(table, errMissing)
		case table < endOfResident && c[i] > want[i]:
			return damaged(table, errSurplus)
		}
	}
	return nil
}

func (c *rowCounts) addRecord(r *shardstate.Record, sign int) {
	c.add(recordTable, sign*(chunkCount(stateParts(r))+chunkCount(r.Staged())+len(r.Events)+len(r.Timers)))
}

// addDirectory counts a directory, which may be nil, and the rows that it describes.
func (c *rowCounts) addDirectory(d *durablepb.Directory, sign int) {
	if d == nil {
		return
	}
	c.add(entityTable, sign*(1+int(d.Timers)))
	c.add(dueTable, sign*int(d.Timers))
	for _, m := range d.Maps {
		c.add(itemTable, sign*int(m.Count))
	}
}

// addHistory counts the bounds of a history, which may be nil, and its events.
func (c *rowCounts) addHistory(h *durablepb.History, sign int) {
	if h != nil {
		c.add(boundsTable, sign)
		c.add(historyTable, sign*int(h.Next-h.First))
	}
}
