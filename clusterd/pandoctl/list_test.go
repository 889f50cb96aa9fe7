package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"
	"golang.org/x/sync/errgroup"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/embedded"
	"github.com/pando-go/pando/clusterd/entity/postgres"
	"github.com/pando-go/pando/clusterd/entity/postgres/postgrestest"
	"github.com/pando-go/pando/clusterd/internal/operations/inspect"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/sharding/durable"
)

var (
	polls      = entity.Define[wrapperspb.StringValue]("poll", entity.KeepHistory(5000))
	pollVotes  = entity.NewMap[string, int64](polls, "votes")
	pollTexts  = entity.NewMap[int64, *wrapperspb.StringValue](polls, "texts")
	pollVoted  = entity.NewEvent[*wrapperspb.StringValue](polls, "voted")
	pollStore  = entity.NewCommand[string](polls, "store")
	pollRefuse = entity.NewCommand[string](polls, "refuse")
	pollCount  = entity.NewTask[int, int](polls, "count")
)

// manyRecords do not fit into one page.
const manyRecords = 1100

// storeParts stores the parts that its request names.
func storeParts(c *entity.Context[wrapperspb.StringValue], parts string) error {
	for part := range strings.FieldsSeq(parts) {
		switch part {
		case "state":
			c.State.Value = "open\u202e"
		case "large":
			c.State.Value = strings.Repeat(`"`, 3<<20-1024)
		case "item":
			pollVotes.Put(c, "", 1<<60+1)
			pollVotes.Put(c, "ada", 2)
			pollTexts.Put(c, -1, wrapperspb.String("tea"))
		case "timer":
			pollRefuse.After(c, "close", time.Hour, "late")
		case "requests":
			for i := range inspect.MaxTimers {
				pollRefuse.After(c, fmt.Sprint(i), time.Hour, strings.Repeat("<", 2000))
			}
		case "task":
			pollCount.Start(c, "tally", 7)
		case "event":
			pollVoted.Emit(c, wrapperspb.String("ada"))
		case "parked":
			pollRefuse.Send(c, c.ID, "lost")
		case "many":
			for i := range int64(manyRecords) {
				pollTexts.Put(c, i, wrapperspb.String(strings.Repeat("x", 1500)))
				pollVoted.Emit(c, wrapperspb.String("bob"))
			}
		}
	}
	return nil
}

func TestSystemStoredDataOnEmbedded(t *testing.T) {
	t.Parallel()
	disk := new(volume)
	testStoredData(t, func() entity.Backend { return embedded.New(durable.Config{Store: disk, Shards: 4, Replicas: 1}) })
}

func TestSystemStoredDataOnPostgres(t *testing.T) {
	longtest.Only(t)
	t.Parallel()
	pool, err := pgxpool.New(t.Context(), postgrestest.Start(t).URL())
	must(t, err)
	t.Cleanup(pool.Close)
	testStoredData(t, func() entity.Backend { return postgres.Config{Shards: 4}.New(pool) })
}

func testStoredData(t *testing.T, backend func() entity.Backend) {
	w := &workshop{T: t, backend: backend}
	w.deploy(append(w.handlers(),
		polls.Allow(func(*entity.View[wrapperspb.StringValue]) error { return nil }, pollStore, pollRefuse),
		pollStore.Handle(storeParts),
		pollRefuse.Handle(func(*entity.Context[wrapperspb.StringValue], string) error { return errors.New("closed") }),
		pollCount.Handle(func(a *entity.Attempt, _ int) (int, error) { <-a.Done(); return 0, a.Err() }, nil),
	)...)
	w.testList()
	w.testDump()
	w.testPreviews()
	w.testLatestError()
	w.testDumpPages()
	w.testEmptyKey()
	w.testPurge()
	w.testRetiredKind()
}

func (w *workshop) store(id, parts string) {
	w.Helper()
	must(w.T, pollStore.Call(w.Context(), w.node, id, parts))
}

const singleParts = "^only/event\nonly/item\nonly/parked\nonly/state\nonly/task\nonly/timer\n$"

// testList awaits exact outputs, because a slow command also prints its progress.
func (w *workshop) testList() {
	w.await("list poll", 0, "^$")
	for _, part := range []string{"state", "item", "timer", "task", "event", "parked", "nothing"} {
		w.store("only/"+part, part)
	}
	for _, id := range []string{"only", "only0", "%_\x1b\n", "é\U0010ffff\U0010ffff"} {
		w.store(id, "state")
	}
	w.await("list poll only/", 0, singleParts)
	w.await("list poll %", 0, "^%_��\n$")
	w.await("list poll % -o json", 0, `^"%_\\u001b\\n"\n$`)
	w.await("list typed:poll é", 0, "^é..\n$")
	w.expect("list poll \xc3", 1, "prefix .*UTF-8")
	w.expect("list pol", 1, "unknown kind")
	w.expect("list pando.fields", 1, "internal")
	w.expect("list poll"+withoutToken, 1, "token", "!only")

	var calls errgroup.Group
	calls.SetLimit(64)
	for i := range manyRecords {
		calls.Go(func() error { return pollStore.Call(w.Context(), w.node, fmt.Sprint("bulk/", i), "state") })
	}
	must(w.T, calls.Wait())
	ids := strings.Fields(w.expect("list poll bulk/", 0))
	if ids = slices.DeleteFunc(ids, func(id string) bool { return !strings.HasPrefix(id, "bulk/") }); len(ids) != manyRecords || !slices.IsSorted(ids) {
		w.Errorf("got %d IDs, want %d in order", len(ids), manyRecords)
	}
}

func (w *workshop) testDump() {
	w.expect("dump poll -prefix only/", 0,
		`{"kind":"poll","id":"only/event","part":"event","name":"voted","key":"\d+","time":"2.*Z","value":"ada"}\n`,
		`"part":"item","name":"texts","key":"-1","value":"tea"}\n.*"name":"votes","key":"","value":1152921504606846977}\n`,
		`"part":"parked","name":"\w+","method":"refuse","time":".*","error":"closed","value":"lost"}\n`,
		`"part":"state","version":1,"value":"open\\u202e"}\n`,
		`"part":"task","name":"tally","method":"count","time":".*","value":7}\n`,
		`"part":"timer","name":"close","method":"refuse","time":".*","value":"late"}\n`, "!only0")
	w.expect("dump poll only/nothing", 1, "no stored entity")
	w.expect("dump poll only"+withoutToken, 1, "token", "!open")
	w.store("big", "large")
	w.store("big", "many")
	text := w.expect("dump poll big", 0)
	for part, want := range map[string]int{`\"`: 3<<20 - 1024, `"item"`: manyRecords, `"event"`: manyRecords} {
		if got := strings.Count(text, part); got != want {
			w.Errorf("got %s %d times, want %d", part, got, want)
		}
	}
}

func (w *workshop) testPreviews() {
	for prefix, want := range map[string]inspect.Value{
		"only/state": {Text: `"open` + "\u202e" + `"`},
		"only/timer": {},
		"big":        inspect.Text([]byte(`"`+strings.Repeat(`\"`, 3<<20-1024)+`"`), inspect.MaxPreviewBytes),
	} {
		var page inspect.IDs
		w.getJSON("/list?kind=poll&states=true&prefix="+prefix, &page)
		if !slices.Equal(page.States, []inspect.Preview{{Value: want}}) {
			w.Errorf("%s: got %#v, want %#v", prefix, page.States, want)
		}
	}
	w.store("big", "state requests")
	var e inspect.Entity
	w.getJSON("/entity?kind=poll&id=big&contents=true", &e)
	total := 0
	for _, timer := range e.Contents.Timers {
		total += len(timer.Request.Text)
	}
	if total == 0 || total > inspect.MaxRequestsBytes {
		w.Errorf("got %d bytes of requests and the notes %q, want at most %d", total, e.Contents.Notes, inspect.MaxRequestsBytes)
	}
}

func (w *workshop) testLatestError() {
	w.store("failed", "state")
	if pollRefuse.Call(w.Context(), w.node, "failed", "") == nil {
		w.Fatal("the call succeeded")
	}
	w.expect("entity poll failed", 0, "the handler of refuse failed .* ago: closed")
	w.expect("entity poll failed"+withoutToken, 0, "!closed")
	w.expect("purge poll failed", 0)
	w.expect("entity poll failed", 0, "!closed")
}

// getJSON decodes the response to a query with the token, and returns its status.
func (w *workshop) getJSON(target string, into any) int {
	request, err := http.NewRequest(http.MethodGet, "http://"+w.admin+target, nil)
	must(w.T, err)
	request.Header.Set("Authorization", "Bearer "+token)
	request.Close = true
	response, err := http.DefaultClient.Do(request)
	must(w.T, err)
	must(w.T, errors.Join(json.NewDecoder(response.Body).Decode(into), response.Body.Close()))
	return response.StatusCode
}

// dumpPages reads the entity "all" from GET /dump.
func (w *workshop) dumpPages(query string) (records []string, status int) {
	for after := ""; ; {
		var page inspect.Dump
		status = w.getJSON("/dump?kind=poll&id=all&"+query+after, &page)
		for _, r := range page.Records {
			text, _ := json.Marshal(r)
			records = append(records, string(text))
		}
		if page.Next == "" {
			return records, status
		}
		after = "&after=" + page.Next
	}
}

func (w *workshop) testDumpPages() {
	w.store("all", "state task timer parked parked item event event")
	w.await("dump poll all", 0, `(?s)"parked".*"parked"`)
	all, _ := w.dumpPages("limit=1000")
	if len(all) != 10 {
		w.Fatalf("got %v, want 10 records", all)
	}
	for query, want := range map[string][]string{
		"limit=1":                           all,
		"limit=3":                           all,
		"limit=1&map=votes":                 all[6:8],
		"limit=1&map=votes&reverse=true":    {all[7], all[6]},
		"limit=1&history=true&reverse=true": {all[9], all[8]},
	} {
		if got, _ := w.dumpPages(query); !slices.Equal(got, want) {
			w.Errorf("%s: got %v, want %v", query, got, want)
		}
	}
	for _, query := range []string{"limit=0", "limit=1001", "reverse=true", "map=a&history=true", "map=%FF", "after=!", "after=AAAA"} {
		if _, status := w.dumpPages(query); status != http.StatusBadRequest {
			w.Errorf("%s: got status %d, want 400", query, status)
		}
	}
}

func (w *workshop) testEmptyKey() {
	w.expect("delete-item poll all votes  -dry-run", 0, "would do")
	w.expect("delete-item poll all votes ", 0, `key "": the item is deleted`)
	w.expect("dump poll all", 0, `!"key":""`, `"key":"ada"`)
	w.expect("delete-item poll all  ada", 2, "is empty")
}

func (w *workshop) testPurge() {
	for _, line := range []string{"purge poll", "purge poll a -all", "purge poll a -prefix a", "purge poll -all -prefix a", "purge poll -prefix ", "purge poll "} {
		w.expect(line+" -yes", 2)
	}
	w.expect("purge poll all"+withoutToken, 1, "token")
	w.expect("purge pando.job a -dry-run", 1, "built")
	w.expect("purge pol -all -yes", 1, "unknown kind")
	w.expect("purge poll all -dry-run", 0, "would do: poll/all: the state")
	w.expect("purge poll -prefix al -dry-run", 0, "would do: poll/all: the state")
	w.expect("purge poll -prefix al", 0, "poll/all: the state", `!y/N`)
	w.expect("purge poll all", 0, "no such entity")
	w.expect("purge poll -prefix bulk/ -dry-run", 0, "would do: 1100 entities", `!y/N`)
	w.expect("purge poll -prefix bulk/", 1, `Purge 1100 entities .*y/N`, "-yes")
	w.expect("purge poll -prefix bulk/ <<< no", 1, "nothing was changed")
	w.expect("purge poll -prefix bulk/ <<< Yes\r\n", 0, `1100 entities of the kind poll whose IDs begin with "bulk/" are purged`)
	for i := range 20 {
		w.store(fmt.Sprint(strings.Repeat("<", 510), i), "state")
	}
	w.expect("purge poll -prefix < -yes", 0, "20 entities")
	w.expect("list poll", 0, "!bulk", "!all", "!<", "big")
}

func (w *workshop) testRetiredKind() {
	w.restart(false, w.handlers())
	w.await("node", 0, "lacks stored entity types")
	w.await("list poll only/", 0, singleParts)
	w.await("list poll none", 0, "^$")
	w.expect("dump poll -prefix only/", 0, `"key":"ada","value":2}`, `"name":"voted".*"bytes":"CgNhZGE="}`)
	w.expect("purge poll -all -yes", 0, "all 11 entities")
	eventually(w.T, w.node.Healthy)
	w.expect("types", 0, "!poll")
	w.expect("parked", 0, "!poll")
}

func TestProgressIsPrintedEveryFewSeconds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var errs strings.Builder
		done := (&call{errs: &errs}).newCounter("done")
		for range 7 {
			time.Sleep(time.Second)
			done.add(10)
		}
		if got, want := errs.String(), "30 done\n60 done\n"; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	})
}
