package replica

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
)

// loneCoordinator is a coordinator without a machine. Its only range has the replicas a, b and c.
type loneCoordinator struct {
	*coordinator
	t    *testing.T
	last map[string]*ringpb.Packet // the latest request to each replica
}

func newLoneCoordinator(t *testing.T) loneCoordinator {
	state := &ringpb.State{Copies: &ringpb.Copies{Phase: 1, Stores: []string{"a", "b", "c"}}}
	topo := &topology{self: "self", members: map[string]Member{}, layout: []*rangeInfo{{0, 1, state}}}
	for _, store := range []string{"a", "b", "c", "d"} {
		topo.members[store] = Member{Store: store, Reachable: true}
	}
	co := newCoordinator(Config{digestThreshold: digestThreshold}, &clocks{now: began, node: 1}, topo)
	return loneCoordinator{co, t, map[string]*ringpb.Packet{}}
}

func (co loneCoordinator) write(level Level) {
	co.submit(Request{ID: 1, Level: level, Deadline: began.Add(time.Minute), Write: &ringpb.Entry{Table: "t", Key: []byte("k"), Value: []byte("v")}})
}

// replyFrom returns the header of a reply to the latest request that a replica has received.
func (co loneCoordinator) replyFrom(store string) *ringpb.Packet {
	p := co.last[store]
	return &ringpb.Packet{From: store, Phase: p.Phase, Id: p.Id, Round: p.Round}
}

func (co loneCoordinator) ack(stores ...string) {
	for _, store := range stores {
		co.handleWriteReply(co.replyFrom(store), &ringpb.WriteReply{})
	}
}

// want takes the output, and checks the receivers of its packets and the errors of its results.
func (co loneCoordinator) want(receivers string, errs ...error) coordinatorOutput {
	co.t.Helper()
	out, got := co.takeOutput(), ""
	for _, p := range out.packets {
		got, co.last[p.To] = got+p.To, p
	}
	if got != receivers || len(out.results) != len(errs) || len(errs) > 0 && !errors.Is(out.results[0].Err, errs[0]) {
		co.t.Fatalf("got packets to %q and results %+v, want %q and %v", got, out.results, receivers, errs)
	}
	return out
}

func TestCoordinatorCountsEachReplicaOnce(t *testing.T) {
	for level, need := range map[Level]int{One: 1, Quorum: 2, All: 3} {
		co := newLoneCoordinator(t)
		co.write(level)
		co.want("abc")
		for _, store := range co.layout[0].copies()[:need] {
			co.want("")
			co.ack(store, store)
		}
		if co.want("", nil); !co.isIdle() || co.inflightBytes != 0 {
			t.Errorf("level %d: %d requests with %d bytes remain", level, len(co.ops), co.inflightBytes)
		}
	}
}

func TestCoordinatorResendsUntilDeadline(t *testing.T) {
	co := newLoneCoordinator(t)
	co.write(Quorum)
	co.want("abc")
	co.ack("b")
	co.now = began.Add(time.Second)
	co.tick()
	co.want("ac")
	co.now = began.Add(time.Minute)
	co.tick()
	if got, want := co.want("", ErrUnknownOutcome).results[0].Shortfall, (Shortfall{2, 1, true}); got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestCoordinatorRestartsInNewEpoch(t *testing.T) {
	co := newLoneCoordinator(t)
	co.write(Quorum)
	co.want("abc")
	co.ack("a")
	co.layout[0].state = &ringpb.State{Copies: &ringpb.Copies{Phase: 2, Stores: []string{"a", "b", "d"}}}
	co.tick()
	co.ack("b") // still for the old epoch
	co.want("abd")
	co.ack("d")
	co.want("")
	co.ack("a")
	co.want("", nil)
}

func TestCoordinatorRestampsSupersededWrite(t *testing.T) {
	co, newer := newLoneCoordinator(t), began.Add(time.Hour).UnixNano()
	co.write(One)
	co.want("abc")
	co.handleWriteReply(co.replyFrom("a"), &ringpb.WriteReply{Time: newer})
	if got := co.want("abc").packets[0].GetWrite().Entry.Time; got <= newer {
		t.Errorf("got stamp %d, want one above %d", got, newer)
	}
}

func TestCoordinatorSendsNothingWithoutEnoughReplicas(t *testing.T) {
	co := newLoneCoordinator(t)
	co.peerProgress = map[string]*ringpb.Progress{"a": {DiskFull: true}}
	co.write(All)
	co.want("", ErrDiskFull)
	clear(co.members)
	co.write(One)
	co.want("", ErrTooFew)
	co.write(Any)
	if hints := co.want("").hints; len(hints) != 1 || !co.isIdle() {
		t.Errorf("at Any: got %d hints and %d requests, want 1 and 0", len(hints), len(co.ops))
	}
}

func TestCoordinatorRepairsBeforeReadReturns(t *testing.T) {
	co, pos := newLoneCoordinator(t), keyPosition("k")
	co.submit(Request{ID: 1, Level: Quorum, Deadline: began.Add(time.Minute), Read: &ringpb.Read{Table: "t", From: []byte(pos), To: []byte(pos + "\x00"), Limit: 1}})
	co.want("abc")
	for i, store := range []string{"a", "b"} {
		e := &ringpb.Entry{Table: "t", Key: []byte("k"), Value: fmt.Append(nil, i), Time: int64(1 + i)}
		if err := co.handleReadReply(co.replyFrom(store), &ringpb.ReadReply{Entries: []*ringpb.Entry{e}}); err != nil {
			t.Fatal(err)
		}
	}
	sum := co.want("a").packets[0].GetReadRepair().Sum
	co.handleReadRepairAck(co.replyFrom("a"), &ringpb.ReadRepairAck{Sum: sum})
	if got := co.want("", nil).results[0].Entries; len(got) != 1 || string(got[0].Value) != "1" {
		t.Errorf("got %v, want the newer value", got)
	}
}
