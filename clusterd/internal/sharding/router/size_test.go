package router

import (
	"testing"
	"unsafe"
)

// TestEntityFillsWholeCacheLines: where an entity shared a line with its neighbour, or the senders'
// part of its mailbox with the runner's, each message would cost a tenth more.
func TestEntityFillsWholeCacheLines(t *testing.T) {
	if size := unsafe.Sizeof(entity{}); size != 192 {
		t.Errorf("an entity has %d bytes, want 192", size)
	}
}
