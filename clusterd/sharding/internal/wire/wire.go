// Package wire maps the messages of package homes to protobuf and back.
package wire

import (
	"errors"
	"fmt"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/sharding/internal/homes"
	"github.com/pando-go/pando/clusterd/sharding/internal/shardpb"
	"github.com/pando-go/pando/clusterd/slots"
)

// ErrPacket tells that bytes are not an encoded message.
var ErrPacket = errors.New("wire: malformed sharding packet")

// maxKinds bounds the kinds of one node, each of which takes 2 KiB in a claim.
const maxKinds = 1024

// Append appends the encoding of m to b.
func Append(b []byte, m homes.Message) ([]byte, error) {
	return proto.MarshalOptions{}.MarshalAppend(b, encode(m))
}

func encode(m homes.Message) *shardpb.Packet {
	p := &shardpb.Packet{View: m.View}
	switch b := m.Body.(type) {
	case homes.Inventory:
		p.Body = &shardpb.Packet_Census{Census: &shardpb.Census{}}
	case homes.Claims:
		p.Body = &shardpb.Packet_Claims{Claims: &shardpb.Claims{Kinds: encodeList(b.Kinds, encodeClaim)}}
	case homes.Issue:
		p.Body = &shardpb.Packet_Issue{Issue: &shardpb.Issue{Kind: b.Kind, Slots: encodeSet(b.Slots)}}
	case homes.IssueAck:
		p.Body = &shardpb.Packet_Issued{Issued: &shardpb.Issued{Kind: b.Kind}}
	case homes.Plan:
		p.Body = &shardpb.Packet_Plan{Plan: &shardpb.Plan{
			Kind: b.Kind, Number: b.Number, Now: encodeSpans(b.Current), Target: encodeSpans(b.Target),
		}}
	case homes.PlanAck:
		p.Body = &shardpb.Packet_Planned{Planned: &shardpb.Planned{
			Kind: b.Kind, Number: b.Number, Left: b.Left, Now: encodeSpans(b.Current),
		}}
	case homes.FetchPlans:
		p.Body = &shardpb.Packet_Fetch{Fetch: &shardpb.Fetch{}}
	case homes.LoadReport:
		p.Body = &shardpb.Packet_Report{Report: encodeReport(b)}
	case homes.Correction:
		p.Body = &shardpb.Packet_Learn{Learn: encodeCorrection(b)}
	case homes.Part:
		p.Body = &shardpb.Packet_Part{Part: &shardpb.Part{
			Id: b.ID, Kind: b.Kind, Epoch: uint64(b.Epoch), Slots: encodeSet(b.Slots),
			Index: b.Index, Count: b.Count, Data: b.Data, Plan: b.Plan,
		}}
	case homes.PartAck:
		p.Body = &shardpb.Packet_Got{Got: &shardpb.Got{Id: b.ID, Index: b.Index, All: b.All}}
	case homes.HandOffDone:
		p.Body = &shardpb.Packet_Done{Done: &shardpb.Done{Id: b.ID}}
	case homes.Leave:
		p.Body = &shardpb.Packet_Leave{Leave: &shardpb.Leave{Kinds: encodeList(b.Kinds, encodeCorrection)}}
	case homes.DetachProbe:
		p.Body = &shardpb.Packet_DetachProbe{DetachProbe: &shardpb.DetachProbe{}}
	case homes.DetachProbeAck:
		p.Body = &shardpb.Packet_DetachProbeAck{DetachProbeAck: &shardpb.DetachProbeAck{}}
	case homes.LeaveAck:
		p.Body = &shardpb.Packet_Left{Left: &shardpb.Left{}}
	default:
		panic(fmt.Sprintf("wire: no encoding of %T", b))
	}
	return p
}

func encodeList[A, B any](list []A, encode func(A) *B) (out []*B) {
	for _, a := range list {
		out = append(out, encode(a))
	}
	return out
}

func encodeClaim(c homes.Claim) *shardpb.Claim {
	return &shardpb.Claim{Kind: c.Kind, Slots: encodeSet(c.Slots), Now: encodeSpans(c.Current)}
}

func encodeCorrection(l homes.Correction) *shardpb.Learn {
	return &shardpb.Learn{Kind: l.Kind, Now: encodeSpans(l.Current)}
}

func encodeSet(s *slots.Set) []byte {
	b, _ := s.MarshalBinary() // its error is always nil
	return b
}

// Decode is the inverse of Append. The message keeps no part of b. Any error
// matches [ErrPacket].
func Decode(b []byte) (homes.Message, error) {
	p := new(shardpb.Packet)
	if err := proto.Unmarshal(b, p); err != nil {
		return homes.Message{}, fmt.Errorf("%w: %w", ErrPacket, err)
	}
	var d decoder
	m := homes.Message{View: p.GetView(), Body: d.body(p)}
	if d.err != nil {
		return homes.Message{}, fmt.Errorf("%w: %w", ErrPacket, d.err)
	}
	return m, nil
}

// decoder notes the last fault that it finds; what it returns is then of no use. Whether
// kinds and nodes are known is the machine's to tell.
type decoder struct{ err error }

func (d *decoder) body(p *shardpb.Packet) homes.Body {
	switch b := p.GetBody().(type) {
	case *shardpb.Packet_Census:
		return homes.Inventory{}
	case *shardpb.Packet_Claims:
		return homes.Claims{Kinds: decodeList(d, b.Claims.GetKinds(), d.claim)}
	case *shardpb.Packet_Issue:
		return homes.Issue{Kind: b.Issue.GetKind(), Slots: d.set(b.Issue.GetSlots())}
	case *shardpb.Packet_Issued:
		return homes.IssueAck{Kind: b.Issued.GetKind()}
	case *shardpb.Packet_Plan:
		return homes.Plan{Kind: b.Plan.GetKind(), Number: b.Plan.GetNumber(), Current: d.spans(b.Plan.GetNow()), Target: d.spans(b.Plan.GetTarget())}
	case *shardpb.Packet_Planned:
		return homes.PlanAck{Kind: b.Planned.GetKind(), Number: b.Planned.GetNumber(), Left: b.Planned.GetLeft(), Current: d.spans(b.Planned.GetNow())}
	case *shardpb.Packet_Fetch:
		return homes.FetchPlans{}
	case *shardpb.Packet_Report:
		return homes.LoadReport{Kind: b.Report.GetKind(), Total: b.Report.GetTotal(), Hot: decodeLoads(b.Report)}
	case *shardpb.Packet_Learn:
		return d.correction(b.Learn)
	case *shardpb.Packet_Part:
		return homes.Part{
			ID: b.Part.GetId(), Kind: b.Part.GetKind(), Epoch: homes.Epoch(b.Part.GetEpoch()), Slots: d.set(b.Part.GetSlots()),
			Index: b.Part.GetIndex(), Count: b.Part.GetCount(), Data: b.Part.GetData(), Plan: b.Part.GetPlan(),
		}
	case *shardpb.Packet_Got:
		return homes.PartAck{ID: b.Got.GetId(), Index: b.Got.GetIndex(), All: b.Got.GetAll()}
	case *shardpb.Packet_Done:
		return homes.HandOffDone{ID: b.Done.GetId()}
	case *shardpb.Packet_Leave:
		return homes.Leave{Kinds: decodeList(d, b.Leave.GetKinds(), d.correction)}
	case *shardpb.Packet_DetachProbe:
		return homes.DetachProbe{}
	case *shardpb.Packet_DetachProbeAck:
		return homes.DetachProbeAck{}
	case *shardpb.Packet_Left:
		return homes.LeaveAck{}
	}
	d.err = errors.New("no body that is known here")
	return nil
}

func (d *decoder) set(b []byte) *slots.Set {
	set := new(slots.Set)
	if err := set.UnmarshalBinary(b); err != nil {
		d.err = err
	}
	return set
}

func (d *decoder) claim(p *shardpb.Claim) homes.Claim {
	return homes.Claim{Kind: p.GetKind(), Slots: d.set(p.GetSlots()), Current: d.spans(p.GetNow())}
}

func (d *decoder) correction(p *shardpb.Learn) homes.Correction {
	return homes.Correction{Kind: p.GetKind(), Current: d.spans(p.GetNow())}
}

func decodeList[A, B any](d *decoder, list []*B, decode func(*B) A) (out []A) {
	if len(list) > maxKinds {
		d.err = errors.New("too many kinds")
		return nil
	}
	for _, b := range list {
		out = append(out, decode(b))
	}
	return out
}
