package wire

import (
	"errors"

	"github.com/pando-go/pando/clusterd/internal/sharding/placement"
	"github.com/pando-go/pando/clusterd/internal/sharding/shardpb"
	"github.com/pando-go/pando/clusterd/slots"
	"github.com/pando-go/pando/seedjoin/member"
)

// encodeSpans wants spans in rising order that do not overlap.
func encodeSpans(list []placement.Span) *shardpb.Spans {
	out := new(shardpb.Spans)
	index := map[member.Node]uint64{}
	next := uint16(0)
	for _, s := range list {
		i, ok := index[s.Node]
		if !ok {
			i = uint64(len(out.Nodes))
			index[s.Node] = i
			out.Nodes = append(out.Nodes, &shardpb.Node{Address: s.Node.Address, Uid: s.Node.UID})
		}
		out.Runs = append(out.Runs, uint64(s.First-next), uint64(s.Last-s.First), i, uint64(s.Epoch))
		next = s.Last + 1
	}
	return out
}

// spans returns no more of them than there are slots, in rising order, that do not overlap.
func (d *decoder) spans(p *shardpb.Spans) []placement.Span {
	runs := p.GetRuns()
	if len(runs) == 0 {
		return nil
	}
	bad := errors.New("bad spans")
	if len(runs)%4 != 0 || len(runs)/4 > slots.Count || len(p.GetNodes()) > len(runs)/4 {
		d.err = bad
		return nil
	}
	nodes := make([]member.Node, len(p.GetNodes()))
	for i, n := range p.GetNodes() {
		nodes[i] = member.Node{Address: n.GetAddress(), UID: n.GetUid()}
	}
	list := make([]placement.Span, 0, len(runs)/4)
	for next := uint64(0); len(runs) > 0; runs = runs[4:] {
		skip, more, node := runs[0], runs[1], runs[2]
		if skip >= slots.Count || more >= slots.Count || next+skip+more >= slots.Count || node >= uint64(len(nodes)) {
			d.err = bad
			return nil
		}
		list = append(list, placement.Span{
			First: uint16(next + skip), Last: uint16(next + skip + more), Node: nodes[node], Epoch: placement.Epoch(runs[3]),
		})
		next += skip + more + 1
	}
	return list
}

func encodeReport(r placement.LoadReport) *shardpb.Report {
	out := &shardpb.Report{Kind: r.Kind, Total: r.Total}
	for _, l := range r.Hot {
		out.Slots = append(out.Slots, uint32(l.Slot))
		out.Messages = append(out.Messages, l.Messages)
	}
	return out
}

func decodeLoads(p *shardpb.Report) (list []placement.Load) {
	messages := p.GetMessages()
	for i, slot := range p.GetSlots()[:min(len(p.GetSlots()), len(messages))] {
		list = append(list, placement.Load{Slot: uint16(slot), Messages: messages[i]})
	}
	return list
}
