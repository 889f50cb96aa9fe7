//go:build !unix

package pebblestore

func hasFewDescriptors() bool { return false }
