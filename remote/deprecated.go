package remote

import "net"

// Succeed is the former name of Reopen.
//
// Deprecated: Use [Remote.Reopen].
func (r *Remote) Succeed(ln net.Listener) (*Remote, error) { return r.Reopen(ln) }
