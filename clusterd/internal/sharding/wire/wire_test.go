package wire

import (
	"reflect"
	"testing"

	"github.com/pando-go/pando/clusterd/internal/sharding/placement"
	"github.com/pando-go/pando/clusterd/internal/sharding/slotset"
	"github.com/pando-go/pando/clusterd/slots"
	"github.com/pando-go/pando/seedjoin/member"
)

var spans = []placement.Span{
	{First: 0, Last: 99, Node: member.Node{Address: "a:1", UID: 7}, Epoch: 3 << 20},
	{First: 200, Last: 16000, Node: member.Node{Address: "b:1", UID: 8}, Epoch: 4 << 20},
	{First: 16383, Last: 16383, Node: member.Node{Address: "a:1", UID: 7}},
}

var messages = []placement.Message{
	{View: 1, Body: placement.Inventory{}},
	{View: 2, Body: placement.Claims{}},
	{View: 2, Body: placement.Claims{Loading: true}},
	{View: 2, Body: placement.Claims{Kinds: []placement.Claim{{Kind: "cart", Slots: slotset.SetOf(1, 2), Current: spans}, {Kind: "room", Slots: slotset.All()}}}},
	{View: 3, Body: placement.Issue{Kind: "room", Slots: slotset.SetOf(7)}},
	{View: 4, Body: placement.IssueAck{Kind: "room"}},
	{View: 5, Body: placement.Part{ID: 9, Kind: "room", Epoch: 1 << 40, Slots: slotset.SetOf(3), Index: 1, Count: 2, Data: []byte("x")}},
	{View: 5, Body: placement.Part{ID: 9, Kind: "room", Slots: slotset.SetOf(3), Count: 1, Data: []byte("x"), Refusable: true, Required: true}},
	{View: 6, Body: placement.PartAck{ID: 9, Index: 1, All: true}},
	{View: 6, Body: placement.PartAck{ID: 9, All: true, Refused: true}},
	{View: 7, Body: placement.HandOffDone{ID: 9}},
	{View: 8, Body: placement.Leave{}},
	{View: 8, Body: placement.Leave{Kinds: []placement.Correction{{Kind: "room", Current: spans}}}},
	{View: 9, Body: placement.LeaveAck{}},
	{View: 10, Body: placement.Plan{Kind: "room", Number: 3, Current: spans, Target: spans[1:]}},
	{View: 11, Body: placement.PlanAck{Kind: "room", Number: 3, Left: 7, Current: spans}},
	{View: 12, Body: placement.FetchPlans{}},
	{View: 13, Body: placement.LoadReport{Kind: "room", Total: 99, Hot: []placement.Load{{Slot: 5, Messages: 50}, {Slot: 6, Messages: 9}}}},
	{View: 13, Body: placement.Pins{Kind: "room", Slots: slotset.SetOf(5)}},
	{View: 14, Body: placement.Correction{Kind: "room", Current: spans}},
}

func TestRoundTrip(t *testing.T) {
	for _, m := range messages {
		b, err := Append(nil, m)
		if err != nil {
			t.Fatal(err)
		}
		got, err := Decode(b)
		if err != nil || !reflect.DeepEqual(got, m) {
			t.Errorf("decoded %#v, %v, want %#v", got, err, m)
		}
	}
}

// A claim of every second slot, with a place for each, must fit in 128 KiB, and
// that of a neighbourhood in a few bytes.
func TestClaimSize(t *testing.T) {
	size := func(claim placement.Claim) int {
		b, err := Append(nil, placement.Message{View: 1 << 40, Body: placement.Claims{Kinds: []placement.Claim{claim}}})
		if err != nil {
			t.Fatal(err)
		}
		return len(b)
	}
	node := member.Node{Address: "10.0.0.1:7001", UID: 1 << 60}
	worst := placement.Claim{Kind: "room", Slots: new(slotset.Set)}
	for slot := uint16(0); slot < slots.Count; slot += 2 {
		worst.Slots.Add(slot)
		worst.Current = append(worst.Current, placement.Span{First: slot, Last: slot, Node: node, Epoch: placement.Epoch(1<<40) + placement.Epoch(slot)})
	}
	if n := size(worst); n > 128<<10 {
		t.Errorf("a claim in the worst of shapes has %d bytes, want at most 128 KiB", n)
	}
	usual := placement.Claim{Kind: "room", Slots: new(slotset.Set), Current: []placement.Span{{First: 0, Last: 5460, Node: node, Epoch: 1 << 40}}}
	usual.Slots.AddRange(0, 5460)
	if n := size(usual); n > 80 {
		t.Errorf("a claim of a third in one piece has %d bytes, want at most 80", n)
	}
}

func FuzzDecode(f *testing.F) {
	for _, m := range messages {
		b, _ := Append(nil, m)
		f.Add(b)
	}
	f.Add([]byte("\xff\xff"))
	f.Fuzz(func(t *testing.T, b []byte) {
		m, err := Decode(b)
		if err != nil {
			return
		}
		again, err := Append(nil, m)
		if err != nil {
			t.Fatal(err)
		}
		if got, err := Decode(again); err != nil || !reflect.DeepEqual(got, m) {
			t.Fatalf("second decoding gives %#v, %v, want %#v", got, err, m)
		}
	})
}
