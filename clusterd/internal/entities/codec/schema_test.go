package codec

import (
	"encoding/json"
	"math/big"
	"net/netip"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/dynamicpb"
	"google.golang.org/protobuf/types/known/durationpb"

	"github.com/pando-go/pando/actor"
)

type (
	one[T any] struct{ A T }
	two[T any] struct{ B, A T }
	Chain      struct{ *Chain }
	onlyTime   struct{ time.Time }
	stamped    struct {
		time.Time
		Note string
	}
	stampedOf[T any] struct {
		time.Time
		Note T
	}
	wrapsStamped struct{ stamped }
	nilInt       struct{ *big.Int }
	overrides    struct {
		time.Time
		Note string
	}
	overridesOf[T any] struct {
		time.Time
		Note T
	}
	writeOnly struct{}
	label     struct{ text string }
)

func (o overrides) MarshalJSON() ([]byte, error)  { return json.Marshal([]any{o.Time, o.Note}) }
func (o *overrides) UnmarshalJSON(b []byte) error { return json.Unmarshal(b, &[]any{&o.Time, &o.Note}) }

func (o overridesOf[T]) MarshalJSON() ([]byte, error) { return json.Marshal([]any{o.Time, o.Note}) }
func (o *overridesOf[T]) UnmarshalJSON(b []byte) error {
	return json.Unmarshal(b, &[]any{&o.Time, &o.Note})
}

func (writeOnly) MarshalJSON() ([]byte, error) { return []byte("1"), nil }

func (l label) MarshalText() ([]byte, error)  { return []byte(l.text), nil }
func (l *label) UnmarshalText(b []byte) error { l.text = string(b); return nil }

func check[T any]() error { return For[T]().Check() }

func TestCheck(t *testing.T) {
	for name, tt := range map[string]struct {
		err  error
		want string
	}{
		"recursive": {check[state](), ""},
		"omitted": {check[struct {
			F func() `json:"-"`
		}](), ""},
		"only an embedded marshaler":   {check[onlyTime](), ""},
		"overridden marshaler":         {check[overrides](), ""},
		"generic overridden marshaler": {check[overridesOf[string]](), ""},
		"text keys":                    {check[map[netip.Addr]*big.Int](), ""},
		"unexported":                   {check[one[[]strings.Reader]](), ".A[].s: the field is unexported"},
		"unexported embedded pointer":  {check[struct{ *one[int] }](), ".one: the field is unexported"},
		"interface":                    {check[one[map[string]any]](), ".A[]: an interface"},
		"func":                         {check[one[func()]](), ".A: JSON cannot"},
		"chan":                         {check[one[chan int]](), ".A: JSON cannot"},
		"double pointer":               {check[one[**int]](), ".A: JSON cannot"},
		"clash": {check[struct {
			one[int]
			two[int]
		}](), ".two.A: its JSON name"},
		"case clash": {check[struct {
			one[int]
			X int `json:"a"`
		}](), ".X: its JSON name"},
		"invalid name": {check[struct {
			X int `json:"€"`
		}](), "not a valid JSON field name"},
		"embeds itself":         {check[Chain](), "embeds itself"},
		"nested message":        {check[one[*durationpb.Duration]](), ".A: a protobuf message"},
		"embedded message":      {check[struct{ *durationpb.Duration }](), ".Duration: a protobuf message"},
		"message interface":     {check[proto.Message](), "an interface"},
		"dynamic message":       {check[*dynamicpb.Message](), "not a generated"},
		"no unmarshaler":        {check[one[writeOnly]](), "but not json.Unmarshaler"},
		"promoted":              {check[stamped](), ".Note: it is hidden"},
		"generic promoted":      {check[stampedOf[int]](), ".Note: it is hidden"},
		"promoted twice":        {check[wrapsStamped](), ".stamped.Note: it is hidden"},
		"promoted from pointer": {check[nilInt](), "called on nil"},
		"unaddressable":         {check[map[string]one[big.Int]](), "use *big.Int"},
		"ref":                   {check[one[[]actor.Ref[int]]](), ".A[]: an actor.Ref"},
		"embedded ref":          {check[struct{ actor.Ref[int] }](), ".Ref: an actor.Ref"},
		"float key":             {check[map[float64]int](), "map key"},
	} {
		wantError(t, name, tt.err, tt.want)
	}
}

// wantError checks that err contains want, or is nil if want is empty.
func wantError(t *testing.T, name string, err error, want string) {
	t.Helper()
	if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
		t.Errorf("%s: got error %v, want %q", name, err, want)
	}
}
