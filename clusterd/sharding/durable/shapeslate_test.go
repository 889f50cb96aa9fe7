package durable_test

import (
	"bytes"
	"errors"
	"slices"
	"strconv"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd/sharding/durable"
)

// slate stands between a logbook and its reader in TestRandomizedScenarios. It keeps lines as a logbook does,
// with a timer for each, but some lines delete it while timers and messages are pending.
type slate struct {
	journal
	load  *load
	large bool // its snapshots go in three parts
}

// wipes tells whether a line deletes the slate.
func wipes(line string) bool {
	n, _ := strconv.Atoi(line)
	return n%9 == 8
}

func (e *slate) Receive(c *durable.Context, m *wrapperspb.StringValue) error {
	line, rings := strings.CutPrefix(m.Value, "+")
	switch {
	case line == "":
	case rings && !slices.Contains(split(e.text), line):
		c.Then(func() { e.load.t.Errorf("the timer of line %s rings in a slate that lacks it", line) })
	case !rings:
		if wipes(line) {
			c.Delete()
		}
		err := errors.Join(c.After(time.Second, line, wrapperspb.String("+"+line)), c.Send(Reader.Ref(c.System(), "of "+c.ID()), m))
		if err == nil && e.large {
			err = c.Persist(wrapperspb.Bytes(make([]byte, 70<<10))) // so that the next snapshot is due soon
		}
		if err != nil {
			return err
		}
	}
	return e.journal.Receive(c, m)
}

func (e *slate) Apply(ev proto.Message) error {
	if _, filler := ev.(*wrapperspb.BytesValue); filler {
		return nil
	}
	return e.journal.Apply(ev)
}

// Snapshot repeats the text in a large slate, so that parts of different snapshots do not fit together.
func (e *slate) Snapshot() (proto.Message, error) {
	text, times := []byte(e.text+"|"), 1
	if e.large {
		times = 260 << 10 / len(text)
	}
	return wrapperspb.Bytes(bytes.Repeat(text, times)), nil
}

func (e *slate) Restore(m proto.Message) error {
	text, _, _ := bytes.Cut(m.(*wrapperspb.BytesValue).Value, []byte("|"))
	e.text = string(text)
	if want, _ := e.Snapshot(); !proto.Equal(m, want) {
		e.load.t.Errorf("the snapshot of the slate %q is damaged", text)
	}
	return nil
}

// checkSlate waits until a slate has the lines since the last one that deleted it, and their timers.
func (l *load) checkSlate(id string, lines []string) {
	var want, got []string
	for _, line := range lines {
		if want = append(want, line, "+"+line); wipes(line) {
			want = nil
		}
	}
	slices.Sort(want)
	for range 50 {
		text, err := durable.Ask[*wrapperspb.StringValue](l.t.Context(), durable.Ref(l.way(0), l.slate, "for "+id).With(wrapperspb.String("")))
		if got = slices.Sorted(slices.Values(split(text.GetValue()))); err == nil && slices.Equal(got, want) {
			return
		}
		time.Sleep(100 * time.Millisecond)
	}
	l.t.Errorf("the slate for %s has %v, want %v", id, got, want)
}
