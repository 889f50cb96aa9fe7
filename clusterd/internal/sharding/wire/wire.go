// Package wire maps the messages of package placement to protobuf and back.
package wire

import (
	"errors"
	"fmt"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/internal/sharding/placement"
	"github.com/pando-go/pando/clusterd/internal/sharding/shardpb"
	"github.com/pando-go/pando/clusterd/internal/sharding/slotset"
)

// ErrPacket tells that bytes are not an encoded message.
var ErrPacket = errors.New("wire: malformed sharding packet")

// maxKinds bounds the kinds of one node, each of which takes 2 KiB in a claim.
const maxKinds = 1024

// Append appends the encoding of m to b.
func Append(b []byte, m placement.Message) ([]byte, error) {
	return proto.MarshalOptions{}.MarshalAppend(b, encode(m))
}

func encode(m placement.Message) *shardpb.Packet {
	p := &shardpb.Packet{View: m.View}
	switch b := m.Body.(type) {
	case placement.Inventory:
		p.Body = &shardpb.Packet_Census{Census: &shardpb.Census{}}
	case placement.Claims:
		p.Body = &shardpb.Packet_Claims{Claims: &shardpb.Claims{Kinds: encodeList(b.Kinds, encodeClaim), Loading: b.Loading}}
	case placement.Issue:
		p.Body = &shardpb.Packet_Issue{Issue: &shardpb.Issue{Kind: b.Kind, Slots: encodeSet(b.Slots)}}
	case placement.IssueAck:
		p.Body = &shardpb.Packet_Issued{Issued: &shardpb.Issued{Kind: b.Kind}}
	case placement.Plan:
		p.Body = &shardpb.Packet_Plan{Plan: &shardpb.Plan{
			Kind: b.Kind, Number: b.Number, Now: encodeSpans(b.Current), Target: encodeSpans(b.Target),
		}}
	case placement.PlanAck:
		p.Body = &shardpb.Packet_Planned{Planned: &shardpb.Planned{
			Kind: b.Kind, Number: b.Number, Left: b.Left, Now: encodeSpans(b.Current),
		}}
	case placement.FetchPlans:
		p.Body = &shardpb.Packet_Fetch{Fetch: &shardpb.Fetch{}}
	case placement.LoadReport:
		p.Body = &shardpb.Packet_Report{Report: encodeReport(b)}
	case placement.Pins:
		p.Body = &shardpb.Packet_Pins{Pins: &shardpb.Pins{Kind: b.Kind, Slots: encodeSet(b.Slots)}}
	case placement.Correction:
		p.Body = &shardpb.Packet_Learn{Learn: encodeCorrection(b)}
	case placement.Part:
		p.Body = &shardpb.Packet_Part{Part: &shardpb.Part{
			Id: b.ID, Kind: b.Kind, Epoch: uint64(b.Epoch), Slots: encodeSet(b.Slots),
			Index: b.Index, Count: b.Count, Data: b.Data, Plan: b.Plan, Refusable: b.Refusable, Required: b.Required,
		}}
	case placement.PartAck:
		p.Body = &shardpb.Packet_Got{Got: &shardpb.Got{Id: b.ID, Index: b.Index, All: b.All, Refused: b.Refused}}
	case placement.HandOffDone:
		p.Body = &shardpb.Packet_Done{Done: &shardpb.Done{Id: b.ID}}
	case placement.Leave:
		p.Body = &shardpb.Packet_Leave{Leave: &shardpb.Leave{Kinds: encodeList(b.Kinds, encodeCorrection)}}
	case placement.LeaveAck:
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

func encodeClaim(c placement.Claim) *shardpb.Claim {
	return &shardpb.Claim{Kind: c.Kind, Slots: encodeSet(c.Slots), Now: encodeSpans(c.Current)}
}

func encodeCorrection(l placement.Correction) *shardpb.Learn {
	return &shardpb.Learn{Kind: l.Kind, Now: encodeSpans(l.Current)}
}

func encodeSet(s *slotset.Set) []byte {
	b, _ := s.MarshalBinary() // its error is always nil
	return b
}

// Decode is the inverse of Append. The message keeps no part of b. Any error
// matches [ErrPacket].
func Decode(b []byte) (placement.Message, error) {
	p := new(shardpb.Packet)
	if err := proto.Unmarshal(b, p); err != nil {
		return placement.Message{}, fmt.Errorf("%w: %w", ErrPacket, err)
	}
	var d decoder
	m := placement.Message{View: p.GetView(), Body: d.body(p)}
	if d.err != nil {
		return placement.Message{}, fmt.Errorf("%w: %w", ErrPacket, d.err)
	}
	return m, nil
}

// decoder notes the last fault that it finds; what it returns is then of no use. Whether
// kinds and nodes are known is the machine's to tell.
type decoder struct{ err error }

func (d *decoder) body(p *shardpb.Packet) placement.Body {
	switch b := p.GetBody().(type) {
	case *shardpb.Packet_Census:
		return placement.Inventory{}
	case *shardpb.Packet_Claims:
		return placement.Claims{Kinds: decodeList(d, b.Claims.GetKinds(), d.claim), Loading: b.Claims.GetLoading()}
	case *shardpb.Packet_Issue:
		return placement.Issue{Kind: b.Issue.GetKind(), Slots: d.set(b.Issue.GetSlots())}
	case *shardpb.Packet_Issued:
		return placement.IssueAck{Kind: b.Issued.GetKind()}
	case *shardpb.Packet_Plan:
		return placement.Plan{
			Kind: b.Plan.GetKind(), Number: b.Plan.GetNumber(), Current: d.spans(b.Plan.GetNow()), Target: d.spans(b.Plan.GetTarget()),
		}
	case *shardpb.Packet_Planned:
		return placement.PlanAck{Kind: b.Planned.GetKind(), Number: b.Planned.GetNumber(), Left: b.Planned.GetLeft(), Current: d.spans(b.Planned.GetNow())}
	case *shardpb.Packet_Fetch:
		return placement.FetchPlans{}
	case *shardpb.Packet_Report:
		return placement.LoadReport{Kind: b.Report.GetKind(), Total: b.Report.GetTotal(), Hot: decodeLoads(b.Report)}
	case *shardpb.Packet_Pins:
		return placement.Pins{Kind: b.Pins.GetKind(), Slots: d.set(b.Pins.GetSlots())}
	case *shardpb.Packet_Learn:
		return d.correction(b.Learn)
	case *shardpb.Packet_Part:
		return placement.Part{
			ID: b.Part.GetId(), Kind: b.Part.GetKind(), Epoch: placement.Epoch(b.Part.GetEpoch()), Slots: d.set(b.Part.GetSlots()),
			Index: b.Part.GetIndex(), Count: b.Part.GetCount(), Data: b.Part.GetData(), Plan: b.Part.GetPlan(),
			Refusable: b.Part.GetRefusable(), Required: b.Part.GetRequired(),
		}
	case *shardpb.Packet_Got:
		return placement.PartAck{ID: b.Got.GetId(), Index: b.Got.GetIndex(), All: b.Got.GetAll(), Refused: b.Got.GetRefused()}
	case *shardpb.Packet_Done:
		return placement.HandOffDone{ID: b.Done.GetId()}
	case *shardpb.Packet_Leave:
		return placement.Leave{Kinds: decodeList(d, b.Leave.GetKinds(), d.correction)}
	case *shardpb.Packet_Left:
		return placement.LeaveAck{}
	}
	d.err = errors.New("unknown body")
	return nil
}

func (d *decoder) set(b []byte) *slotset.Set {
	set := new(slotset.Set)
	if err := set.UnmarshalBinary(b); err != nil {
		d.err = err
	}
	return set
}

func (d *decoder) claim(p *shardpb.Claim) placement.Claim {
	return placement.Claim{Kind: p.GetKind(), Slots: d.set(p.GetSlots()), Current: d.spans(p.GetNow())}
}

func (d *decoder) correction(p *shardpb.Learn) placement.Correction {
	return placement.Correction{Kind: p.GetKind(), Current: d.spans(p.GetNow())}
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
