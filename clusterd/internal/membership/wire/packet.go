package wire

import (
	"fmt"
	"reflect"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/pando-go/pando/clusterd/internal/membership"
	"github.com/pando-go/pando/clusterd/internal/membership/core"
	"github.com/pando-go/pando/clusterd/internal/membership/wire/wirepb"
	"github.com/pando-go/pando/seedjoin"
	"github.com/pando-go/pando/seedjoin/member"
)

// header is what a packet has beside its body.
type header struct {
	To       member.Node
	Identity member.Identity // with engine messages
	Process  uint64          // with join messages
}

// bodies maps the protobuf name of each body to a value of its Go type.
var bodies = map[protoreflect.Name]any{
	"heartbeat":    membership.Heartbeat{},
	"digest":       membership.Digest{},
	"request":      membership.Request{},
	"delta":        membership.Delta{},
	"aside":        membership.Aside{},
	"welcome":      membership.Welcome{},
	"page":         membership.Page{},
	"read_wave":    membership.Prepare{},
	"promise":      membership.Promise{},
	"write_wave":   membership.Accept{},
	"ack":          membership.Ack{},
	"wave_refusal": membership.Refusal{},
	"commit":       membership.Commit{},
	"known":        membership.Known{},
	"lack":         membership.Lack{},
	"pending":      membership.Pending{},
	"poll":         membership.Poll{},
	"vouch":        membership.Vouch{},
	"seek":         membership.PingRequest{},
	"sign":         membership.PingAck{},
	"gone":         membership.Gone{},
	"ended":        membership.Ended{},
	"recovered":    membership.Recovered{},

	"probe":        seedjoin.Probe{},
	"answer":       seedjoin.Answer{},
	"join":         seedjoin.Join{},
	"join_refusal": seedjoin.Refusal{},
	"invite":       seedjoin.Invite{},
	"look":         seedjoin.Look{},
	"reached":      seedjoin.Reached{},
	"yielding":     seedjoin.Yielding{},
}

// The fields of a packet: those of its header, and the bodies by number and by type.
var (
	packetDescriptor = (*wirepb.Packet)(nil).ProtoReflect().Descriptor()
	headerLayout     = layoutOf(packetDescriptor, reflect.TypeFor[header]())
	byNumber         = map[protowire.Number]*field{}
	byType           = map[reflect.Type]*field{}
)

func init() {
	for name, body := range bodies {
		t := reflect.TypeOf(body)
		f := fieldOf(packetDescriptor.Fields().ByName(name), t)
		byNumber[f.number], byType[t] = f, f
	}
}

// Append appends the encoded packet to dst. On an error dst is returned as it
// was.
func Append(dst []byte, p *core.Packet) ([]byte, error) {
	if p.Engine != nil && p.Join == nil {
		if h, ok := p.Engine.Body.(*membership.Heartbeat); ok && h != nil {
			if out, ok := appendHeartbeat(dst, p, h); ok {
				return out, nil
			}
		}
	}
	return appendPacket(dst, p)
}

// appendPacket is Append without the fast path.
func appendPacket(dst []byte, p *core.Packet) ([]byte, error) {
	h := header{To: p.To}
	var body reflect.Value
	switch {
	case p.Engine != nil && p.Join == nil:
		h.Identity, body = p.Engine.Identity, reflect.Indirect(reflect.ValueOf(p.Engine.Body))
	case p.Join != nil && p.Engine == nil:
		h.Process, body = p.Process, addressable(reflect.ValueOf(p.Join.Body))
	default:
		return dst, fmt.Errorf("%w: not exactly one body", ErrMalformed)
	}
	if !body.IsValid() || byType[body.Type()] == nil {
		return dst, ErrUnknownBody
	}
	remaining := budget(maxMessages)
	out, err := headerLayout.append(dst, reflect.ValueOf(&h).Elem(), &remaining)
	if err == nil {
		out, err = byType[body.Type()].appendOne(out, body, &remaining)
	}
	if size := len(out) - len(dst); err == nil && size > MaxPayload {
		err = fmt.Errorf("%w: packet of %d bytes, at most %d", ErrTooLarge, size, MaxPayload)
	}
	if err != nil {
		return dst, err
	}
	return out, nil
}

// addressable returns a copy of a value of which reflection may read arrays.
func addressable(v reflect.Value) reflect.Value {
	if !v.IsValid() {
		return v
	}
	c := reflect.New(v.Type()).Elem()
	c.Set(v)
	return c
}

// Decode returns the packet that from sent.
func Decode(from member.Node, payload []byte) (*core.Packet, error) {
	if len(payload) > MaxPayload {
		return nil, fmt.Errorf("%w: packet of %d bytes, at most %d", ErrTooLarge, len(payload), MaxPayload)
	}
	if p := decodeHeartbeat(from, payload); p != nil {
		return p, nil
	}
	return decodePacket(from, payload)
}

// decodePacket is Decode without the fast path.
func decodePacket(from member.Node, payload []byte) (*core.Packet, error) {
	remaining := budget(maxMessages)
	var h header
	var body reflect.Value // a pointer
	for len(payload) > 0 {
		number, wireType, value, rest, err := consumeField(payload)
		if err != nil {
			return nil, err
		}
		if f := headerLayout.field(number); f != nil {
			err = f.decode(reflect.ValueOf(&h).Elem().FieldByIndex(f.index), wireType, value, &remaining)
		} else if f := byNumber[number]; f != nil && wireType == f.wireType {
			body = reflect.New(f.goType)
			err = f.decodeOne(body.Elem(), value, &remaining)
		}
		if err != nil {
			return nil, err
		}
		payload = rest
	}
	if !body.IsValid() {
		return nil, ErrUnknownBody
	}
	if b, ok := body.Interface().(membership.Body); ok {
		return &core.Packet{From: from, To: h.To, Engine: &membership.Message{From: from, To: h.To, Identity: h.Identity, Body: b}}, nil
	}
	b := body.Elem().Interface().(seedjoin.Body)
	return &core.Packet{From: from, To: h.To, Process: h.Process, Join: &seedjoin.Message{From: from, To: h.To, Body: b}}, nil
}
