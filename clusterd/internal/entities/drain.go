package entities

import "context"

// Drain is called once when the node begins to stop gracefully, before any shard is handed off. The node
// keeps serving until it returns, which must be soon after ctx ends.
func (rt *Runtime) Drain(ctx context.Context) {}
