package mailbox

import (
	"bytes"
	"runtime"
	"strconv"
)

// goroutineID returns the id of the calling goroutine. Its only purpose is to detect an actor that would
// wait forever for space in its own mailbox. The runtime reveals the id only in stack traces, so a call
// takes about a microsecond.
func goroutineID() uint64 {
	var buf [64]byte
	text := bytes.TrimPrefix(buf[:runtime.Stack(buf[:], false)], []byte("goroutine "))
	id, _ := strconv.ParseUint(string(text[:max(0, bytes.IndexByte(text, ' '))]), 10, 64)
	return id
}
