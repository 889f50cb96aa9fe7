package remote

import (
	"bytes"
	"sync"

	"github.com/cespare/xxhash/v2"

	"github.com/pando-go/pando/remote/internal/wire"
)

// maxLoggedReplies bounds a replyLog to 32 KiB.
const maxLoggedReplies = 4096

// askPrefix begins the ids of asks, which are used once.
const askPrefix = "$ask/"

// futurePrefix begins the ids of protoactor's futures.
const futurePrefix = "future$"

// replyLog remembers to which asks a peer has replied most recently. Acknowledgements are delayed, so
// a peer can reply and crash before it acknowledges the request. The reply proves the delivery.
type replyLog struct {
	mu     sync.Mutex
	asks   []askKey // a ring buffer once it is full
	oldest int
}

// askKey is the hash of an asker's id.
type askKey uint64

// askKeyOf returns the key for an id, if that id serves a single ask.
func askKeyOf(id wire.ParsedText) (askKey, bool) {
	if !bytes.HasPrefix(id.B, []byte(askPrefix)) && !bytes.HasPrefix(id.B, []byte(futurePrefix)) {
		return 0, false
	}
	return askKey(xxhash.Sum64(id.B)), true
}

func (l *replyLog) add(key askKey) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.asks) < maxLoggedReplies {
		l.asks = append(l.asks, key)
		return
	}
	l.asks[l.oldest] = key
	l.oldest = (l.oldest + 1) % maxLoggedReplies
}

// markAnswered sets the existing entries of asks to true if they are in the log.
func (l *replyLog) markAnswered(asks map[askKey]bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, key := range l.asks {
		if _, ok := asks[key]; ok {
			asks[key] = true
		}
	}
}
