package topics

import (
	"strings"
	"sync"
	"testing"
)

func TestSizeOfPlainMessages(t *testing.T) {
	type line struct {
		Text string
		Next *line
	}
	type shared struct {
		mu    sync.Mutex
		Lines map[int]string
	}
	text, cycle := strings.Repeat("x", 100_000), new(line)
	cycle.Next = cycle
	for name, tt := range map[string]struct {
		m        any
		min, max int64
	}{
		"number":        {1, 16, 32},
		"string field":  {line{Text: text}, 100_000, 101_000},
		"nested":        {map[string][]*line{"a": {{Text: text}, {Text: text}}}, 200_000, 201_000},
		"bytes":         {struct{ B []byte }{make([]byte, 1<<20)}, 1 << 20, 1<<20 + 100},
		"cycle":         {cycle, 16, 2 << 20},
		"shared memory": {&shared{sync.Mutex{}, map[int]string{1: text}}, 256, 256},
	} {
		if got := SizeOf(tt.m); got < tt.min || got > tt.max {
			t.Errorf("%s: got %d bytes, want %d to %d", name, got, tt.min, tt.max)
		}
	}
}
