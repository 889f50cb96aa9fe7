package clusterd

import (
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/internal/membership"
)

func TestInboxDropsPacketsNotCommands(t *testing.T) {
	b := newInbox()
	for range packetLimit + 3 {
		b.Put(packet{}, 1)
	}
	if !b.Put(leaveRequest{}, 0) {
		t.Error("put of a command into a full inbox = false, want true")
	}
	if got := len(b.Take()); got != packetLimit+1 {
		t.Errorf("items taken = %d, want %d", got, packetLimit+1)
	}
	if got := b.Dropped(); got != 3 {
		t.Errorf("dropped = %d, want 3", got)
	}
	b.Put(packet{}, 1)
	if got := len(b.Take()); got != 1 {
		t.Errorf("items after the drain = %d, want 1", got)
	}
}

func TestInboxClosed(t *testing.T) {
	b := newInbox()
	b.Put(command{input: membership.Leave{}}, 0)
	if got := len(b.Close()); got != 1 {
		t.Errorf("items left behind = %d, want 1", got)
	}
	b.Put(packet{}, 1)
	if b.Put(leaveRequest{}, 0) || len(b.Take()) != 0 {
		t.Error("a closed inbox still takes items")
	}
}

// TestDroppedPacketsAreLogged: once a minute, with how many there were since.
func TestDroppedPacketsAreLogged(t *testing.T) {
	var log strings.Builder
	n := &Node{inbox: newInbox(), log: slog.New(slog.NewTextHandler(&log, nil))}
	now := time.Now()
	overflow := func(by int) {
		for range packetLimit + by {
			n.inbox.Put(packet{}, 1)
		}
		n.inbox.Take()
	}
	for _, tt := range []struct {
		name string
		by   int
		at   time.Duration
		want string // "" = nothing
	}{
		{"none", 0, 0, ""},
		{"the first", 3, time.Second, "packets=3"},
		{"soon after", 5, 2 * time.Second, ""},
		{"a minute later, when all is well again", 0, 62 * time.Second, "packets=5"},
		{"nothing new", 0, time.Hour, ""},
	} {
		log.Reset()
		overflow(tt.by)
		n.logDroppedPackets(now.Add(tt.at))
		if got := log.String(); tt.want == "" && got != "" || !strings.Contains(got, tt.want) {
			t.Errorf("%s: got %q, want %q", tt.name, got, tt.want)
		}
	}
}
