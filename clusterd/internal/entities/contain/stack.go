package contain

// GrowStack gives a new goroutine a stack of 16 KiB. Growing costs time for each frame on the stack, so
// it is much cheaper at the start than inside a JSON decoder, where it would take a quarter of a call's
// CPU time (BenchmarkCall of package entity).
//
//go:noinline
func GrowStack() {
	var frame [8 << 10]byte
	keepFrame(frame[:])
}

//go:noinline
func keepFrame([]byte) {}
