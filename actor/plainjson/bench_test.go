package plainjson_test

import (
	"cmp"
	"encoding/json"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/actor/plainjson"
)

type (
	note struct {
		Seq  int64
		Text string
	}
	order struct {
		ID, Customer, Email, Currency string
		Placed                        time.Time
		Lines                         []orderLine
		Cents                         int64
		Discount                      float64
		Express                       bool
		Labels                        map[string]string
		ReplyTo                       actor.Ref[int]
	}
	orderLine struct {
		SKU, Name string
		Quantity  int
		Cents     int64
	}
)

// messages returns typical messages by name.
func messages(sys *actor.System) map[string]any {
	return map[string]any{
		"64B":     note{123456, strings.Repeat("x", 56)},
		"1KiB":    note{123456, strings.Repeat("x", 1016)},
		"escapes": note{123456, strings.Repeat("Tom & Jerry said \"<hello>\" in the café.\n", 25)},
		"order": order{
			ID: "ord-2030-000123456", Customer: "customer-98765", Email: "ada@example.com", Currency: "EUR",
			Placed: time.Date(2030, 1, 2, 3, 4, 5, 678000000, time.UTC),
			Lines: []orderLine{
				{"SKU-1001", "Mechanical keyboard", 1, 12900}, {"SKU-2002", "USB cable, 2 m", 3, 990}, {"SKU-3003", "Monitor arm", 2, 5450},
			},
			Cents: 26770, Discount: 0.15, Express: true,
			Labels:  map[string]string{"channel": "web", "campaign": "spring", "region": "eu-west"},
			ReplyTo: actor.EntityRef[int](sys, "checkout", "session-4711"),
		},
	}
}

func TestTypicalMessagesNeedNoFallback(t *testing.T) {
	for name, m := range messages(newSystem(t)) {
		data := compareEncoding(t, m)
		_ = plainjson.UnmarshalFunc(data, reflect.New(reflect.TypeOf(m)).Interface(), func(rest []byte, _ any) error {
			t.Errorf("%s: the decoder left %s", name, rest)
			return nil
		})
	}
}

func BenchmarkAppend(b *testing.B) {
	for name, m := range messages(newSystem(b)) {
		for codec, encode := range map[string]func([]byte, any) ([]byte, error){
			"plainjson": plainjson.Append,
			"json":      func(_ []byte, v any) ([]byte, error) { return json.Marshal(v) },
		} {
			b.Run(name+"/"+codec, func(b *testing.B) {
				b.ReportAllocs()
				buffer := make([]byte, 0, 4<<10)
				for b.Loop() {
					if _, err := encode(buffer, m); err != nil {
						b.Fatal(err)
					}
				}
			})
		}
	}
}

// BenchmarkUnmarshal also binds the refs, as the receiver of a message does.
func BenchmarkUnmarshal(b *testing.B) {
	sys := newSystem(b)
	for name, m := range messages(sys) {
		data := compareEncoding(b, m)
		for codec, decode := range map[string]func([]byte, any) error{
			"plainjson": func(data []byte, v any) error { _, err := plainjson.Unmarshal(data, v); return err },
			"stored":    unmarshalStored,
			"json":      json.Unmarshal,
		} {
			b.Run(name+"/"+codec, func(b *testing.B) {
				b.ReportAllocs()
				for b.Loop() {
					v := reflect.New(reflect.TypeOf(m)).Interface()
					if err := cmp.Or(decode(data, v), sys.BindRefs(v)); err != nil {
						b.Fatal(err)
					}
				}
			})
		}
	}
}
