package actor

import (
	"encoding/json"
	"fmt"
	"reflect"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/structpb"
	"google.golang.org/protobuf/types/known/timestamppb"

	"github.com/pando-go/pando/actor/internal/actorpb"
)

func TestWithoutNumbers(t *testing.T) {
	type inner struct{ Seq uint8 }
	type message struct {
		inner
		Name  string
		Open  bool
		ID    [2]byte
		At    *time.Time
		Waits []time.Duration
		Load  map[string]float64
	}
	got := withoutNumbers(reflect.ValueOf(message{inner{1}, "a", true, [2]byte{1, 2}, new(time.Now()), []time.Duration{1}, map[string]float64{"b": 1}}))
	if want := (message{inner{}, "a", true, [2]byte{1, 2}, new(time.Time), []time.Duration{0}, map[string]float64{"b": 0}}); !reflect.DeepEqual(got.Interface(), want) {
		text, _ := json.Marshal(got.Interface())
		t.Errorf("got %s, want only its numbers and times to be zero", text)
	}
}

func TestClearProtoNumbers(t *testing.T) {
	for _, tt := range []struct{ got, want proto.Message }{
		{timestamppb.Now(), new(timestamppb.Timestamp)},
		{structpb.NewStringValue("a"), structpb.NewStringValue("a")},
		{
			&actorpb.Timers{SavedAt: 1, Timers: []*actorpb.Timer{{Id: 1, Type: "a", Idle: true, Origin: actorpb.Timer_HANDLER}}},
			&actorpb.Timers{Timers: []*actorpb.Timer{{Type: "a", Idle: true, Origin: actorpb.Timer_HANDLER}}},
		},
	} {
		if clearProtoNumbers(tt.got.ProtoReflect()); !proto.Equal(tt.got, tt.want) {
			t.Errorf("got %v, want %v", tt.got, tt.want)
		}
	}
}

func TestTimerOfUnknownOriginKeepsTheEarlierTime(t *testing.T) {
	now := time.Now()
	for name, tt := range map[string]struct {
		carried, delay time.Duration
		content        string
		want           time.Duration
	}{
		"earlier":       {time.Hour, 2 * time.Hour, "equal", time.Hour},
		"later":         {2 * time.Hour, time.Hour, "equal", time.Hour},
		"no delay":      {time.Hour, 0, "equal", 0},
		"other numbers": {time.Hour, 2 * time.Hour, "other", 2 * time.Hour},
		"due":           {-time.Hour, 2 * time.Hour, "other", -time.Hour},
	} {
		old := &restoredTimer{t: &timer{due: now.Add(tt.carried), marked: true}, message: messageKey{content: "equal"}, decoded: true}
		n := renewal{t: &timer{timing: timing{delay: tt.delay}, due: now.Add(tt.delay)}, message: messageKey{content: tt.content}}
		if n.inheritTime(old); n.t.due.Sub(now) != tt.want {
			t.Errorf("%s: got %v, want %v", name, n.t.due.Sub(now), tt.want)
		}
	}
}

func TestFindTimersEndsInCycles(t *testing.T) {
	type node struct {
		Timer  Timer
		Next   *node
		ByName map[string]node
		List   []node
	}
	var behavior struct {
		State node `pando:"state"`
	}
	root := &behavior.State
	root.Next, root.ByName, root.List = root, map[string]node{}, make([]node, 1)
	root.Timer, root.List[0] = Timer{&timer{id: 1}}, node{Timer: Timer{&timer{id: 2}}, List: root.List}
	root.ByName["a"] = node{Timer: Timer{&timer{id: 3}}, ByName: root.ByName}
	found := map[uint64]bool{}
	findTimers(&behavior, inState, func(t *timer, _ fieldName) { found[t.id] = true })
	if got, want := fmt.Sprint(found), "map[1:true 2:true 3:true]"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
