package main

// With cgo, Pebble allocates its blocks and write buffers with malloc. By default, glibc raises its
// threshold for mmap after a large block is freed, and then keeps such blocks in the arena of each thread.
// With large rows that doubles the store's memory. A fixed threshold returns them to the system.

/*
#include <malloc.h>

static void fixMmapThreshold(void) {
#ifdef __GLIBC__
	mallopt(M_MMAP_THRESHOLD, 128 << 10);
#endif
}
*/
import "C"

func init() { C.fixMmapThreshold() }
