// Package contacts lets Pando's packages tell a client how to find nodes whose addresses change, which the
// client's public API does not offer.
package contacts

import "context"

// Lookup returns the current addresses of some nodes. It may block until ctx is done.
type Lookup func(ctx context.Context) ([]string, error)

type contextKey struct{}

// NewContext returns a context for client.Connect. The client calls lookup whenever a node does not respond.
// Connect also fails without waiting for ctx if the nodes refuse its name or credentials.
func NewContext(ctx context.Context, lookup Lookup) context.Context {
	return context.WithValue(ctx, contextKey{}, lookup)
}

// FromContext returns the lookup in ctx, or nil.
func FromContext(ctx context.Context) Lookup {
	lookup, _ := ctx.Value(contextKey{}).(Lookup)
	return lookup
}
