package entityhttp

import "net/http"

// SetPoolBytes lets a test exhaust the memory of a new handler with little data.
func SetPoolBytes(h http.Handler, size int64) { h.(*handler).memory = newMemory(size) }
