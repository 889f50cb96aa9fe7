package admin

import (
	"cmp"
	"errors"
	"maps"
	"net/http/httptest"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/internal/gossipstore/tables"
	"github.com/pando-go/pando/clusterd/internal/operations/inspect/adminapi"
)

// jsonKeys lists the keys of each JSON object of the API; "?" marks one that is omitted when empty.
// Scripts, the page and nodes of other releases read them, so keys may only be added.
var jsonKeys = map[string]string{
	"Cluster":     "id node leader view converged finalized_protocol shutting_down members broken_links? name? no_quorum? removed?",
	"Database":    "system available cached_bytes",
	"Effect":      "dry_run text",
	"Event":       "type text cluster? member? cause? lost?",
	"Explanation": "address status reasons",
	"Heap":        "live_bytes room_bytes",
	"Kind":        "kind durable entities slots",
	"Member":      "address uid status reachable leader age_rank roles? zone? version? protocol kinds? meta? started,omitzero",
	"Move":        "kind slots slots_left bytes eta_seconds",
	"Overview":    "cluster nodes shards problems",
	"Peer":        "address sent received connects queued_bytes ack_latency_seconds dropped",
	"Placement":   "kind slots ranges?",
	"Problem":     "member text remedy urgent code",
	"Memory":      "used_bytes limit_bytes",
	"Removal":     "address uid time cause rejoined?",
	"StopCheck":   "address safe",
	"Range":       "first last address epoch",
	"Report": "address status healthy reason? starting? no_admin? log_level? kinds moves? waiting_messages queued_messages " +
		"dead_letters traffic store? ring? replicated_fault? other_cluster? release? memory heap? database? findings?",
	"Shard":  "shard first last primary replicas missing moving_to? epoch",
	"Shards": "kinds shards?",
	"Status": "id waiting_for? ranges filling leaving missing? nodes_missing? no_quorum? entries disk_full? fault?",
	"Store": "ready waiting_for? fault? unused? used_bytes free_bytes full memory_full? write_seconds slow_writes? " +
		"lag recovering failed_shards? undelivered? nearly_full? replicas? nodes_missing? behind?",
	"TableStats":      "type name keys bytes",
	"TopicStats":      "topic subscribers groups",
	"Topics":          "topics subscriptions largest",
	"Traffic":         "sent received sent_bytes received_bytes queued_bytes ack_latency_seconds",
	"relayedRequest":  "Method Path Form Token CheckNames MeasureHeap MeasureStates",
	"relayedResponse": "Status Body BytesToMove",
}

func TestJSONKeys(t *testing.T) {
	for _, v := range []any{
		adminapi.Overview{}, adminapi.StopCheck{}, adminapi.Event{}, adminapi.Effect{}, adminapi.Explanation{}, adminapi.Peer{}, tables.TableStats{}, adminapi.Topics{}, relayedRequest{}, relayedResponse{},
	} {
		checkKeys(t, reflect.TypeOf(v))
	}
	clustertest.Run(t, 2, nil, func(k *clustertest.Kit) {
		for want, counts := range map[string]map[string]uint64{
			"full node_removed not_portable other": peersOf(k.Node(1))[0].Dropped,
			"mailbox_full message_type no_actor no_asker node_removed not_exposed not_portable other stopped": deadLettersByReason(actor.DeadLetterCounts{}),
		} {
			if got := strings.Join(slices.Sorted(maps.Keys(counts)), " "); got != want {
				k.T.Errorf("got reasons %q, want %q", got, want)
			}
		}
	})
	w := httptest.NewRecorder()
	respond(w, nil, errors.New("no"))
	if got, want := w.Body.String(), `"error": "no"`; !strings.Contains(got, want) {
		t.Errorf("got %s, want %s in it", got, want)
	}
}

// checkKeys compares a type, and all types in it, with jsonKeys.
func checkKeys(t *testing.T, typ reflect.Type) {
	t.Helper()
	switch typ.Kind() {
	case reflect.Pointer, reflect.Slice, reflect.Map:
		checkKeys(t, typ.Elem())
	case reflect.Struct:
		if typ == reflect.TypeFor[time.Time]() {
			return
		}
		var keys []string
		for _, f := range reflect.VisibleFields(typ) {
			keys = append(keys, strings.Replace(cmp.Or(f.Tag.Get("json"), f.Name), ",omitempty", "?", 1))
			checkKeys(t, f.Type)
		}
		if got, want := strings.Join(keys, " "), jsonKeys[typ.Name()]; got != want {
			t.Errorf("%v: got keys %q, want %q", typ, got, want)
		}
	}
}
