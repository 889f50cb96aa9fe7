package ring

import (
	"context"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/ring/internal/replica"
	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
)

// Limits on reading ahead.
const (
	maxAhead   = 64      // ranges
	aheadBytes = 4 << 20 // per replica, for all of these ranges
)

// scanner reads a span of positions in order. Where ranges hold few rows, it reads the following
// ranges concurrently: as many as should fill a page, judging by those that it has read.
type scanner struct {
	service *service
	level   replica.Level
	rest    *ringpb.Read // what remains to be read; nil at the end
	ahead   []readAhead  // in order

	reads, rows, bytes int // so far
}

// readAhead is a read of one range that starts before its result is needed.
type readAhead struct {
	read   *ringpb.Read
	result chan replica.Result
}

// newScanner returns a scanner whose caller wants so many rows; less than 1 means all.
func newScanner(s *service, q *ringpb.Read, want int, levels []Level) (*scanner, error) {
	level := Quorum
	if len(levels) > 0 {
		level = levels[len(levels)-1]
	}
	q.Limit = maxRows
	if want > 0 {
		q.Limit = uint32(min(want, maxRows))
	}
	return &scanner{service: s, level: replica.Level(level), rest: q}, level.check(false)
}

func (sc *scanner) done() bool { return sc.rest == nil || string(sc.rest.From) >= string(sc.rest.To) }

// next returns the next entries, which may be none.
func (sc *scanner) next(ctx context.Context) ([]*ringpb.Entry, error) {
	res, err := sc.read(ctx)
	if err != nil {
		return nil, err
	}
	sc.reads, sc.rows = sc.reads+1, sc.rows+len(res.Entries)
	for _, e := range res.Entries {
		sc.bytes += replica.ValueBytes(e)
	}
	if res.Next == "" {
		sc.rest = nil
		return res.Entries, nil
	}
	sc.rest = proto.CloneOf(sc.rest) // the service may still be sending the old one
	if sc.rest.Reverse {
		sc.rest.To = []byte(res.Next)
	} else {
		sc.rest.From = []byte(res.Next)
	}
	if res.Skipped { // deleted and expired rows have used up a part of the limit
		sc.rest.Limit = min(4*sc.rest.Limit, maxRows)
	}
	return res.Entries, nil
}

// read returns the result for the start of sc.rest.
func (sc *scanner) read(ctx context.Context) (replica.Result, error) {
	req := replica.Request{Level: sc.level, Read: sc.rest}
	if len(sc.ahead) == 0 {
		sc.ahead = sc.planAhead()
		return sc.service.call(ctx, req, sc.ahead...)
	}
	if first := sc.ahead[0]; string(first.read.From) == string(sc.rest.From) {
		sc.ahead = sc.ahead[1:]
		// A range that did not fit is read again, so that the smaller limit splits no partition.
		if res, err := sc.await(ctx, first); err != nil || res.Next == "" || res.Next == replica.RangeEnd(string(first.read.From)) {
			return res, err
		}
	}
	return sc.service.call(ctx, req)
}

// planAhead returns reads for the ranges after the current one.
func (sc *scanner) planAhead() (all []readAhead) {
	if sc.reads == 0 {
		return nil
	}
	n := min(maxAhead, 8*sc.reads, int(sc.rest.Limit)*sc.reads/max(sc.rows, 1), pageBytes/(sc.bytes/sc.reads+1))
	for from := replica.RangeEnd(string(sc.rest.From)); len(all) < n-1 && from < string(sc.rest.To); from = replica.RangeEnd(from) {
		q := &ringpb.Read{Table: sc.rest.Table, From: []byte(from), To: sc.rest.To, Limit: sc.rest.Limit, MaxBytes: uint32(aheadBytes / n)}
		all = append(all, readAhead{q, make(chan replica.Result, 1)})
	}
	return all
}

func (sc *scanner) await(ctx context.Context, a readAhead) (res replica.Result, err error) {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	select {
	case res = <-a.result:
	case <-sc.service.Quit:
		return res, clusterd.ErrStopped
	case <-ctx.Done():
		res.Err = ErrTooFew
	}
	return res, sc.service.resultError(ctx, res)
}
