package remote_test

import (
	"fmt"
	"log"
	"time"

	"github.com/pando-go/pando/remote"
)

// timeCodec sends time.Time values in their binary form.
type timeCodec struct{}

func (timeCodec) Name() string { return "time" }

// TypeOf reports whether the codec encodes msg, and names its type for Decode.
func (timeCodec) TypeOf(msg any) (string, bool) {
	_, ok := msg.(time.Time)
	return "Time", ok
}

func (timeCodec) Append(b []byte, _ string, msg any) ([]byte, error) {
	return msg.(time.Time).AppendBinary(b)
}

func (timeCodec) Decode(_ string, payload []byte) (any, error) {
	var t time.Time
	err := t.UnmarshalBinary(payload)
	return t, err
}

// The transport makes these calls for a codec that is listed in Config.Codecs.
func ExampleCodec() {
	var codec remote.Codec = timeCodec{}
	sent := time.Date(2026, time.March, 1, 12, 0, 0, 0, time.UTC)
	typ, _ := codec.TypeOf(sent)
	payload, err := codec.Append(nil, typ, sent)
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(codec.Decode(typ, payload))
	// Output: 2026-03-01 12:00:00 +0000 UTC <nil>
}
