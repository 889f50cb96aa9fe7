package durablepb

import "cmp"

// ExtendedMethod is the Method of every [Call] with an [Extension]. Nodes of protocol version 3 have no
// such method, so they refuse the call instead of ignoring its extension.
const ExtendedMethod = "$protocol-4"

// MethodName returns the name of the method that is called.
func (x *Call) MethodName() string { return cmp.Or(x.GetExtension().GetMethod(), x.GetMethod()) }

// Identity returns the caller's identity, or nil if it is anonymous.
func (x *Call) Identity() *Identity { return x.GetExtension().GetIdentity() }
