package codec

import (
	"encoding/json"
	"reflect"
	"testing"
	"time"
)

func TestStoredTimeKeepsInstant(t *testing.T) {
	type state struct {
		Born, Zero time.Time
		ByTime     map[time.Time][]*time.Time
		Note       string
	}
	zone := time.FixedZone("LMT", -17762)
	born, usual := time.Date(1880, 1, 1, 0, 0, 0, 5, zone), time.Date(2030, 1, 1, 0, 0, 0, 0, time.FixedZone("", 3600))
	sent := state{Born: born, Zero: time.Time{}.In(zone), ByTime: map[time.Time][]*time.Time{born: {&born, &usual}}}
	format, err := newJSONFormat(reflect.TypeFor[state]())
	if err != nil {
		t.Fatal(err)
	}
	data, err := format.encode(&sent)
	want, _ := json.Marshal(state{Born: born.UTC(), ByTime: map[time.Time][]*time.Time{born.UTC(): {new(born.UTC()), &usual}}})
	if string(data) != string(want) || err != nil || sent.Born != born {
		t.Errorf("got %s, %v, want %s", data, err, want)
	}
	sent.Note = born.Format(time.RFC3339Nano)
	if data, err := format.encode(&sent); err == nil {
		t.Errorf("stored %s, in which the time cannot be told from the note", data)
	}
}
