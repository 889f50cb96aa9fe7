//go:build !unix

package endpoint

// openFiles returns the limit on open files, 0 if it is unknown.
func openFiles() int { return 0 }
