//go:build !linux

package boltstore

import "os"

// fileIDOf returns an empty ID: copies are not detected on this system.
func fileIDOf(path string) ([]byte, error) {
	_, err := os.Stat(path)
	return []byte{}, err
}

// isUnlinked cannot tell on this system.
func isUnlinked(*os.File) bool { return false }
