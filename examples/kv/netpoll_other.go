//go:build !linux

package main

// awaitNetpoll does nothing here, and batches are a little smaller.
func awaitNetpoll() {}
