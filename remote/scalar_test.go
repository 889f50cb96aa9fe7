package remote

import (
	"encoding/hex"
	"testing"
)

func TestScalarWireFormat(t *testing.T) {
	for want, m := range map[string]any{":int feffffffffffffff": -2, ":bool 01": true, ":uint16 0201": uint16(258), ":float32 0000803f": float32(1)} {
		typ, payload, _ := appendScalar(nil, m)
		if got := typ + " " + hex.EncodeToString(payload); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
		for _, wrong := range [][]byte{payload[1:], append(payload, 0)} {
			if got, err := scalarDecoders[typ](wrong, false); err == nil {
				t.Errorf("%s: got %v from %d bytes", typ, got, len(wrong))
			}
		}
	}
}
