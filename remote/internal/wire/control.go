package wire

import (
	"unicode/utf8"

	"google.golang.org/protobuf/encoding/protowire"
)

// Control is the body of a control frame. Most are heartbeats, the only traffic of an idle node, so
// they have a specialised encoder and parser.
type Control struct{ Service, Payload []byte }

// ControlHead is the maximum overhead of a control frame, in bytes.
const ControlHead = HeadLen + 12

// AppendControl appends a control frame. The service name is UTF-8.
func AppendControl(b []byte, service string, payload []byte) []byte {
	start := len(b)
	b = append(b, 0, 0, 0, 0, byte(KindControl))
	if service != "" {
		b = protowire.AppendString(protowire.AppendTag(b, 1, protowire.BytesType), service)
	}
	if len(payload) > 0 {
		b = protowire.AppendBytes(protowire.AppendTag(b, 2, protowire.BytesType), payload)
	}
	endFrame(b[start:])
	return b
}

// ParseControl reads the body of a control frame. The result shares its bytes.
func ParseControl(body []byte) (c Control, err error) {
	for len(body) > 0 {
		f, n := nextField(body)
		if n < 0 {
			return c, Malformed("%v: %v", KindControl, protowire.ParseError(n))
		}
		if f.typ == protowire.BytesType && f.num == 1 {
			c.Service = f.b
		}
		if f.typ == protowire.BytesType && f.num == 2 {
			c.Payload = f.b
		}
		body = body[n:]
	}
	if !utf8.Valid(c.Service) {
		return c, Malformed("%v: service name is not UTF-8", KindControl)
	}
	return c, nil
}
