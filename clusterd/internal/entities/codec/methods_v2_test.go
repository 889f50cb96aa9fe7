//go:build goexperiment.jsonv2

package codec

import (
	"encoding/json/jsontext"
	"encoding/json/v2"
	"testing"
)

type (
	// streamed stores its field under another name.
	streamed      struct{ Cents int }
	streamedOut   struct{ Cents int }
	wrapsStreamed struct {
		streamed
		Note string
	}
	overridesStreamed struct{ streamed }
)

func (s streamed) MarshalJSONTo(enc *jsontext.Encoder) error {
	return json.MarshalEncode(enc, one[int]{s.Cents})
}

func (s *streamed) UnmarshalJSONFrom(dec *jsontext.Decoder) error {
	return json.UnmarshalDecode(dec, &one[*int]{&s.Cents})
}

func (s streamedOut) MarshalJSONTo(enc *jsontext.Encoder) error {
	return streamed(s).MarshalJSONTo(enc)
}
func (overridesStreamed) MarshalJSON() ([]byte, error) { return []byte("1"), nil }

func TestStreamingMarshalerKeepsUpdates(t *testing.T) {
	var v streamed
	c := For[streamed]()
	unknown := must(c.DecodeState([]byte(`{"A":1}`), &v))
	v.Cents++
	if got, want := string(must(c.EncodeState(&v, unknown))), `{"A":2}`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	if got, want := c.Encoding().Type, "custom codec.streamed"; got != want {
		t.Errorf("got the type %q, want %q", got, want)
	}
}

func TestCheckStreamingMarshalers(t *testing.T) {
	wantError(t, "map value", check[map[string]streamed](), "")
	wantError(t, "no unmarshaler", check[streamedOut](), "but not json.Unmarshaler")
	wantError(t, "promoted", check[wrapsStreamed](), ".Note: it is hidden")
	wantError(t, "overridden", check[overridesStreamed](), "MarshalerTo of the embedded streamed")
}
