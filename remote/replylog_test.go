package remote

import (
	"maps"
	"testing"
)

func TestReplyLogKeepsTheNewest(t *testing.T) {
	const total = 2*maxLoggedReplies + 10
	var l replyLog
	for key := range askKey(total) {
		l.add(key)
	}
	want := map[askKey]bool{total - maxLoggedReplies - 1: false, total - maxLoggedReplies: true, total - 1: true, total: false}
	got := map[askKey]bool{}
	for key := range want {
		got[key] = false
	}
	if l.markAnswered(got); !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
