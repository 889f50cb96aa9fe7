package shardstate

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/slots"
)

// sendingShards is a cluster of four shards, of which the first sends.
type sendingShards [4]*State

const sendingSpan = slots.Count / len(sendingShards{})

func newSendingShards() (c sendingShards) {
	for i := range c {
		c[i] = New(uint16(i*sendingSpan), sendingSpan)
	}
	return c
}

func (c sendingShards) of(k Key) *State { return c[int(slots.Of(k.ID))/sendingSpan] }

func (c sendingShards) send(to Key) {
	c[0].out.add(&durablepb.Send{Number: c[0].LastSent() + 1, Kind: to.Kind, Id: to.ID})
}

// packet returns the marks for the unconfirmed sends to a receiver.
func (c sendingShards) packet(to Key) (marks []*durablepb.Taken) {
	sends, low, _ := c[0].NextSends(to, 0, 3, 1<<20)
	for _, s := range sends {
		marks = append(marks, &durablepb.Taken{Number: s.Number, Low: low})
	}
	return marks
}

// deliver returns how many sends of a packet were new to the receiver.
func (c sendingShards) deliver(to Key, packet []*durablepb.Taken, confirm bool) (taken int) {
	for _, mark := range packet {
		if mark.Number > c.of(to).LastTaken(0, to) {
			c.of(to).applySends(to, &durablepb.Change{Taken: mark})
			taken++
		}
		if confirm {
			c[0].out.confirm(to, mark.Number)
		}
	}
	return taken
}

func TestSlowReceiverKeepsMarksOnlyInItsShardAndUntilItIsDone(t *testing.T) {
	c, slow := newSendingShards(), Key{"order", "slow"}
	notify := func(count int) {
		for range count {
			to := Key{"order", fmt.Sprint(c[0].LastSent())}
			c.send(to)
			c.deliver(to, c.packet(to), true)
		}
	}
	c.send(slow)
	notify(4000)
	for i, st := range c {
		if marks := len(st.in[0].last); (marks > 0) != (st == c.of(slow)) || st.HeapBytes() <= 50*marks {
			t.Errorf("while the receiver is busy, shard %d has %d marks and counts %d bytes", i, marks, st.HeapBytes())
		}
		restored := New(st.first, st.span)
		restored.RestoreMetadata(&durablepb.Shard{Received: st.Freeze().Message().Received})
		if got, want := restored.HeapBytes(), st.HeapBytes(); got != want {
			t.Errorf("shard %d counts %d bytes after a restart, want %d", i, got, want)
		}
	}
	c.deliver(slow, c.packet(slow), true)
	notify(20)
	for i, st := range c {
		if marks := len(st.in[0].last); marks > 0 || st.HeapBytes() > 100 {
			t.Errorf("in the end, shard %d has %d marks and counts %d bytes", i, marks, st.HeapBytes())
		}
	}
}

func TestEachSendIsTakenOnceDespiteLateAndRepeatedPackets(t *testing.T) {
	c, random := newSendingShards(), rand.New(rand.NewPCG(1, 0))
	missing, packets := map[Key]int{}, map[Key][][]*durablepb.Taken{}
	for step := 0; step < 10_000 || c[0].Unconfirmed() > 0; step++ {
		to := Key{"order", fmt.Sprint(random.IntN(12))}
		if step < 10_000 && random.IntN(4) == 0 {
			c.send(to)
			missing[to]++
		}
		sent := append(packets[to], c.packet(to))
		packets[to] = sent[max(len(sent)-5, 0):]
		missing[to] -= c.deliver(to, sent[random.IntN(len(sent))], random.IntN(2) == 0)
		if st := c.of(to); random.IntN(50) == 0 {
			if err := st.Restore(Marshal(st.Freeze().Message())); err != nil {
				t.Fatal(err)
			}
		}
		if missing[to] < 0 || missing[to] > len(c[0].out.queues[to]) {
			t.Fatalf("step %d: %v lacks %d sends, and %d are unconfirmed", step, to, missing[to], len(c[0].out.queues[to]))
		}
	}
}
