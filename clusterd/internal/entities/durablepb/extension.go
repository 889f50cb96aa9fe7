package durablepb

import "cmp"

// ExtendedMethod is the Method of every [Call] with an [Extension], which names the real one.
const ExtendedMethod = "$protocol-4"

// Extend returns the call's extension, which it adds if there is none.
func (x *Call) Extend() *Extension {
	if x.Extension == nil {
		x.Method, x.Extension = ExtendedMethod, &Extension{Method: x.Method}
	}
	return x.Extension
}

// MethodName returns the name of the method that is called.
func (x *Call) MethodName() string { return cmp.Or(x.GetExtension().GetMethod(), x.GetMethod()) }

// Identity returns the caller's identity, or nil if it is anonymous.
func (x *Call) Identity() *Identity { return x.GetExtension().GetIdentity() }
