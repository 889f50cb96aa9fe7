package plainjson_test

import (
	"encoding/json"
	"reflect"
	"testing"
	"time"

	"github.com/pando-go/pando/actor/plainjson"
)

// TestEmbedOptionLosesNoField: a type is refused if and only if this value of it would change.
func TestEmbedOptionLosesNoField(t *testing.T) {
	type customer struct{ ID string }
	type address struct{ City string }
	for name, tt := range map[string]struct {
		tag   string
		value any
	}{
		"clashing field":      {",embed", customer{"ada"}},
		"behind a pointer":    {",omitempty,embed", &customer{"ada"}},
		"clashing key":        {",embed", map[string]string{"ID": "ada"}},
		"raw JSON":            {",embed", json.RawMessage(`{"ID":"ada"}`)},
		"skipped marshaler":   {",embed", time.Unix(1, 0).UTC()},
		"other fields":        {",embed", address{"Oslo"}},
		"option after a name": {"customer,embed", customer{"ada"}},
		"name":                {"embed", customer{"ada"}},
		"number":              {",embed", 1},
	} {
		typ := reflect.StructOf([]reflect.StructField{
			{Name: "ID", Type: reflect.TypeFor[string]()},
			{Name: "Part", Type: reflect.TypeOf(tt.value), Tag: reflect.StructTag(`json:"` + tt.tag + `"`)},
		})
		sent, got := reflect.New(typ), reflect.New(typ)
		sent.Elem().Field(0).SetString("order-1")
		sent.Elem().Field(1).Set(reflect.ValueOf(tt.value))
		data, err := plainjson.Append(nil, sent.Interface())
		if err == nil {
			_, err = plainjson.Unmarshal(data, got.Interface())
		}
		intact := err == nil && reflect.DeepEqual(got.Interface(), sent.Interface())
		if refusal := plainjson.CheckType(typ, true); (refusal == nil) != intact {
			t.Errorf("%s: got the refusal %v for a value that arrives as %+v, %v", name, refusal, got.Elem(), err)
		}
	}
}
