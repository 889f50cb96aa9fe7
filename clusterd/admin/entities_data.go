package admin

import (
	"cmp"
	"context"
	"encoding/base64"
	"encoding/json"
	"net/http"
	"slices"
	"strconv"
	"time"

	"golang.org/x/sync/errgroup"
	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/internal/entities"
	"github.com/pando-go/pando/clusterd/internal/entities/caller"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
	"github.com/pando-go/pando/clusterd/internal/operations/inspect"
)

const (
	// maxPageLength is the default and the highest value of the argument "limit".
	maxPageLength = 1000
	// maxDumpsBytes bounds the records in a page of IDs, so that the page can be relayed.
	maxDumpsBytes = 512 << 10
	// dumpReads is the number of entities that such a page reads at a time.
	dumpReads = 16
)

func (h *Handler) routeData() {
	h.routeQuery("/list", "kind=NAME: a page of a typed kind's stored IDs; prefix=TEXT selects some; states=true adds the beginning of each state; "+
		"records=true adds the first page of /dump for each ID, or null if it is too large; "+
		"running=true lists the running entities of an in-memory kind instead; after=NEXT, limit=N; requires the token",
		h.list, "kind", "prefix", "states", "records", "running", "after", "limit", "scope")
	h.routeQuery("/dump", "kind=NAME, id=ID: a page of what a typed entity stores; map=NAME or history=true selects one part, and allows reverse=true; after=NEXT, limit=N; requires the token",
		h.dump, "kind", "id", "map", "history", "reverse", "after", "limit")
	h.routeCommand("/purge", "kind=NAME, id=ID: removes everything that a typed entity stores; ids=JSON instead of id names several", h.purge, "kind", "id", "ids")
}

func (h *Handler) list(r *http.Request) (any, error) {
	switch running, err := boolArgument(r, "running"); {
	case err != nil:
		return nil, err
	case running:
		return h.listRunning(r)
	case r.Form.Has("scope"):
		return nil, refuse(http.StatusBadRequest, "scope requires running=true")
	}
	return h.listStored(r)
}

func (h *Handler) listStored(r *http.Request) (any, error) {
	kind, kindErr := h.typedKind(r)
	limit, limitErr := pageLimit(r)
	states, statesErr := boolArgument(r, "states")
	records, recordsErr := boolArgument(r, "records")
	if err := cmp.Or(h.requireToken(r), kindErr, limitErr, statesErr, recordsErr); err != nil {
		return nil, err
	}
	if entities.IsBookkeeping(kind) {
		return nil, errInternalKind(kind)
	}
	ctx, cancel := context.WithTimeout(r.Context(), commandTimeout)
	defer cancel()
	page, err := h.readIDs(ctx, kind, r.FormValue("prefix"), r.FormValue("after"), limit)
	if err == nil && len(page.IDs) == 0 && !r.Form.Has("after") {
		err = h.checkKindExists(ctx, kind)
	}
	if err == nil && records {
		err = h.addDumps(ctx, kind, &page)
	}
	if err == nil && states {
		page.States = h.previews(ctx, kind, page.IDs)
	}
	return page, err
}

// addDumps reads the records of a page's entities. It ends the page early once that is large or has taken long.
func (h *Handler) addDumps(ctx context.Context, kind string, page *inspect.IDs) error {
	began, size := time.Now(), 0
	for ids := range slices.Chunk(page.IDs, dumpReads) {
		if done := len(page.Dumps); size > maxDumpsBytes || time.Since(began) > inspectTimeout {
			page.IDs, page.Next = page.IDs[:done], page.IDs[done-1]
			break
		}
		var reads errgroup.Group
		dumps := make([]inspect.Dump, len(ids))
		for i, id := range ids {
			reads.Go(func() (err error) {
				request := &durablepb.DumpRequest{After: new(durablepb.DumpPosition), Limit: maxPageLength}
				dumps[i], err = h.readDump(ctx, shardstate.Key{Kind: kind, ID: id}, request)
				return err
			})
		}
		if err := reads.Wait(); err != nil {
			return err
		}
		for _, dump := range dumps {
			text, _ := json.Marshal(dump) // respond reports an error
			if size += len(text); size > maxDumpsBytes {
				page.Dumps = append(page.Dumps, nil)
			} else {
				page.Dumps = append(page.Dumps, &dump)
			}
		}
	}
	return nil
}

// previews reads only a few states at a time, because each arrives whole.
func (h *Handler) previews(ctx context.Context, kind string, ids []string) []inspect.Preview {
	ctx, cancel := context.WithTimeout(ctx, inspectTimeout)
	defer cancel()
	all := make([]inspect.Preview, len(ids))
	var reads errgroup.Group
	reads.SetLimit(4)
	for i, id := range ids {
		reads.Go(func() error {
			all[i] = h.preview(ctx, shardstate.Key{Kind: kind, ID: id})
			return nil
		})
	}
	_ = reads.Wait() // each preview has its own error
	return all
}

func (h *Handler) preview(ctx context.Context, key shardstate.Key) inspect.Preview {
	request := &durablepb.DumpRequest{Only: &durablepb.DumpPosition{Part: durablepb.DumpPosition_STATE}, Limit: 1}
	stored, failure := caller.Of(h.node.System()).Dump(ctx, key, request)
	if failure != nil {
		return inspect.Preview{Error: outcomeError(failure).Error()}
	}
	if len(stored.Records) == 0 {
		return inspect.Preview{}
	}
	state := entities.Of(h.node.System()).Declaration(key.Kind).FormatRecord(stored.Records[0])
	if state.JSON == "" {
		return inspect.Preview{Value: inspect.Encoded(state.Bytes, inspect.MaxPreviewBytes)}
	}
	return inspect.Preview{Value: inspect.Text([]byte(state.JSON), inspect.MaxPreviewBytes)}
}

func (h *Handler) readIDs(ctx context.Context, kind, prefix, after string, limit int) (inspect.IDs, error) {
	page := inspect.IDs{IDs: []string{}}
	failure := caller.Of(h.node.System()).IDs(ctx, kind, prefix, after, func(id string) bool {
		if len(page.IDs) == limit {
			page.Next = page.IDs[limit-1]
			return false
		}
		page.IDs = append(page.IDs, id)
		return true
	})
	if failure != nil {
		return page, outcomeError(failure)
	}
	return page, nil
}

// checkKindExists returns an error unless a typed kind is hosted or stored, so that a mistyped name does not
// look like a kind without data.
func (h *Handler) checkKindExists(ctx context.Context, kind string) error {
	if _, hosted := h.hostedKind(kind); hosted {
		return nil
	}
	if page, err := h.readIDs(ctx, kind, "", "", 1); err != nil || len(page.IDs) > 0 {
		return err
	}
	return h.checkTypedKind(ctx, kind)
}

func (h *Handler) dump(r *http.Request) (any, error) {
	key, keyErr := h.typedEntity(r)
	request, requestErr := parseDumpRequest(r)
	if err := cmp.Or(h.requireToken(r), keyErr, requestErr); err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(r.Context(), commandTimeout)
	defer cancel()
	return h.readDump(ctx, key, request)
}

func (h *Handler) readDump(ctx context.Context, key shardstate.Key, request *durablepb.DumpRequest) (inspect.Dump, error) {
	stored, failure := caller.Of(h.node.System()).Dump(ctx, key, request)
	if failure != nil {
		return inspect.Dump{}, h.repairError(ctx, key, failure)
	}
	kind, page := entities.Of(h.node.System()).Declaration(key.Kind), inspect.Dump{Records: []inspect.Record{}}
	for i, record := range stored.Records {
		page.Records = append(page.Records, kind.FormatRecord(record))
		if stored.More && i == len(stored.Records)-1 {
			page.Next = base64.RawURLEncoding.EncodeToString(shardstate.Marshal(record.Position))
		}
	}
	return page, nil
}

func parseDumpRequest(r *http.Request) (*durablepb.DumpRequest, error) {
	limit, limitErr := pageLimit(r)
	history, historyErr := boolArgument(r, "history")
	reverse, reverseErr := boolArgument(r, "reverse")
	if err := cmp.Or(limitErr, historyErr, reverseErr); err != nil {
		return nil, err
	}
	request := &durablepb.DumpRequest{After: new(durablepb.DumpPosition), Limit: uint32(limit), Reverse: reverse}
	switch name := r.FormValue("map"); {
	case history && name != "", reverse && !history && name == "":
		return nil, refuse(http.StatusBadRequest, "want either map=NAME or history=true")
	case history:
		request.Only = &durablepb.DumpPosition{Part: durablepb.DumpPosition_EVENT}
	case name != "":
		if err := typed.CheckName(name); err != nil {
			return nil, refuse(http.StatusBadRequest, "map %s", err)
		}
		request.Only = &durablepb.DumpPosition{Part: durablepb.DumpPosition_ITEM, Map: name}
	}
	position, err := base64.RawURLEncoding.DecodeString(r.FormValue("after"))
	if err := cmp.Or(err, proto.Unmarshal(position, request.After)); err != nil {
		return nil, refuse(http.StatusBadRequest, "after=%.40q: want the field next of the previous page", r.FormValue("after"))
	}
	return request, nil
}

func pageLimit(r *http.Request) (int, error) {
	if !r.Form.Has("limit") {
		return maxPageLength, nil
	}
	limit, err := strconv.Atoi(r.FormValue("limit"))
	if err != nil || limit < 1 || limit > maxPageLength {
		return 0, refuse(http.StatusBadRequest, "limit=%.40q: want a number from 1 to %d", r.FormValue("limit"), maxPageLength)
	}
	return limit, nil
}
