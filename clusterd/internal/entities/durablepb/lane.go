package durablepb

// PandoTypedCall makes package remote send the message on the lane for calls, where no tells are ahead of it.
func (*Call) PandoTypedCall() {}

// PandoTypedCall keeps the sends to a typed entity on the same lane as the calls to it.
func (*Delivery) PandoTypedCall() {}

// Packages remote and client find this method by type assertion.
var (
	_ interface{ PandoTypedCall() } = (*Call)(nil)
	_ interface{ PandoTypedCall() } = (*Delivery)(nil)
)
