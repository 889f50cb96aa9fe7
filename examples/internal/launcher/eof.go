package launcher

import (
	"context"
	"io"
)

// UntilEOF returns a context that ends with ctx or at the end of r, usually a child's standard
// input. Its goroutine may outlive ctx, since such a read cannot be canceled.
func UntilEOF(ctx context.Context, r io.Reader) context.Context {
	ctx, cancel := context.WithCancel(ctx)
	go func() {
		defer cancel()
		_, _ = io.Copy(io.Discard, r) // an error is an end, too
	}()
	return ctx
}
