package wire_test

import (
	"bytes"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/remote/internal/wire"
)

func askWithHeaders(headers map[string]string) wire.Outgoing {
	return wire.Outgoing{To: wire.Text{S: "a"}, From: wire.Text{S: "$ask/1"}, Type: wire.Text{S: "t"}, Headers: headers}
}

func TestTimeLeftIsEncodedAsAHeader(t *testing.T) {
	for left, text := range map[time.Duration]string{-time.Second: "0", 0: "0", 1500 * time.Millisecond: "1500", 168 * time.Hour: "604800000"} {
		e := askWithHeaders(nil)
		e.SetTimeLeft(left)
		if got, want := batch(1, e), batch(1, askWithHeaders(map[string]string{"pando-time-left": text})); !bytes.Equal(got, want) {
			t.Errorf("%v: got %q, want %q", left, got, want)
		}
	}
}

func TestTimeLeftIsRemovedFromTheHeaders(t *testing.T) {
	for text, want := range map[string]wire.TimeLeft{
		"0": {Valid: true}, "1500": {Millis: 1500, Valid: true}, "": {}, "-1": {}, "soon": {}, "4294967296": {},
	} {
		var b wire.Batch
		if err := b.Read(batch(1, askWithHeaders(map[string]string{"pando-time-left": text}))[wire.HeadLen:], 0); err != nil {
			t.Fatal(err)
		}
		if e := b.At(0); e.TimeLeft != want || e.Headers != nil {
			t.Errorf("%q: got %+v and headers %v, want %+v and none", text, e.TimeLeft, e.Headers, want)
		}
	}
}

// The receiver counts the header against the limits, and would reject the whole batch.
func TestTimeLeftIsOmittedAtTheHeaderLimits(t *testing.T) {
	many := map[string]string{}
	for i := range wire.MaxHeaders {
		many[strconv.Itoa(i)] = ""
	}
	for _, headers := range []map[string]string{many, {"k": strings.Repeat("v", wire.MaxHeaderBytes-10)}} {
		e := askWithHeaders(headers)
		if e.SetTimeLeft(time.Second); e.TimeLeft.Valid {
			t.Errorf("the time left was added to %d headers that leave no room", len(headers))
		}
	}
}
