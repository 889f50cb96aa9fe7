//go:build !linux

package storedir

import "os"

// FileID returns an empty ID: copies are not detected on this system.
func FileID(path string) ([]byte, error) {
	_, err := os.Stat(path)
	return []byte{}, err
}

// IsUnlinked always reports false on this system.
func IsUnlinked(uintptr) bool { return false }
