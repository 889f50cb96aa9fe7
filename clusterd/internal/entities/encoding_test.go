package entities

import (
	"bytes"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd/internal/entities/commitlog"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/nocopy"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
)

// blob is as many bytes as it was told last.
type blob struct{ wrapperspb.BytesValue }

func (b *blob) State() proto.Message { return &b.BytesValue }

func (b *blob) Receive(_ *Context, size int) error {
	b.Value = bytes.Repeat([]byte{byte(size)}, size)
	return nil
}

// TestLargeStateIsNotCopied: its command is written around it where the rest fits into the headroom.
// Either way the command is what protobuf would have made, and the state is left as it was.
func TestLargeStateIsNotCopied(t *testing.T) {
	type write struct {
		id   string
		size int
	}
	const large = nocopy.MinSize
	blobs := newKind("blob", Quorum, func(string) Behavior[int] { return new(blob) })
	isShared := func(writes ...write) bool {
		sa := newManualShard(t)
		for _, w := range writes {
			sa.behaviors.handle(&call{kind: blobs, id: w.id, msg: w.size})
		}
		sa.run.log.Submit()
		p := backendOf(sa).take()[0]
		var got durablepb.Command
		if err := proto.Unmarshal(p.Data, &got); err != nil || !proto.Equal(&got, p.Command) {
			t.Fatalf("%.20v: another command is read, error %v", writes, err)
		}
		last := writes[len(writes)-1]
		state := sa.behaviors.live.byKey[shardstate.Key{Kind: "blob", ID: last.id}].rec.State
		if want := shardstate.Marshal(wrapperspb.Bytes(bytes.Repeat([]byte{byte(last.size)}, last.size))); !bytes.Equal(state, want) {
			t.Fatalf("%.20v: the entity has another state", writes)
		}
		return &state[len(state)-1] == &p.Data[len(p.Data)-1]
	}
	for name, c := range map[string]struct {
		writes []write
		shared bool
	}{
		"small":                 {[]write{{"a", large / 2}}, false},
		"large":                 {[]write{{"a", large}}, true},
		"above a draft":         {[]write{{"a", 1 << 21}}, true},
		"superseding":           {[]write{{"a", large}, {"a", large + 1}}, true},
		"superseded":            {[]write{{"a", large}, {"a", 1}}, false},
		"after a small one":     {[]write{{"a", 1}, {"b", large}}, true},
		"before a small one":    {[]write{{"a", large}, {"b", 1}}, false},
		"after a large one":     {[]write{{"a", large}, {"b", large}}, false},
		"superseding the first": {[]write{{"a", 1}, {"b", 1}, {"a", large}}, false},
	} {
		if got := isShared(c.writes...); got != c.shared {
			t.Errorf("%s: the command shares the state: %v, want %v", name, got, c.shared)
		}
	}
	var writes []write
	for n := range 24 { // across the end of the headroom, by a long id and by many changes
		isShared(write{strings.Repeat("a", commitlog.Headroom-12-n), large})
		writes = append(writes, write{string(rune('A' + n)), 1})
		isShared(append(writes, write{"last", large})...)
	}
}
