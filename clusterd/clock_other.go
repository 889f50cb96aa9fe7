//go:build !linux && !darwin

package clusterd

// bootTime falls back to Go's clock, which includes sleep on Windows. On other systems sleep goes
// undetected.
func (m systemClock) bootTime() int64 {
	_, running := m.now()
	return running
}
