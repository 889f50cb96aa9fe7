package actor

import pa "github.com/asynkron/protoactor-go/actor"

// The router of entities finds these methods on the process of a topic's subscriber.
func _[A, B any]() {
	var _ interface{ CustomMailbox() pa.Mailbox } = (*process)(nil)
	var _ interface {
		AdapterTarget() *pa.PID
		Convert(any) (any, error)
	} = (*adapter[A, B])(nil)
}

// CustomMailbox returns the mailbox that WithMailbox has made, or nil.
func (p *process) CustomMailbox() pa.Mailbox {
	if c := (*core)(p); c.custom != nil {
		return c.custom.Mailbox
	}
	return nil
}
