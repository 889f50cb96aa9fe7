package protocluster

import (
	"errors"
	"reflect"
	"slices"

	pa "github.com/asynkron/protoactor-go/actor"
)

// protoactor-go's options can only replace a mailbox and append middleware. The lease must be checked
// around the program's own mailbox and before its middleware, which takes these unexported fields.

func mailboxOf(p *pa.Props) *pa.MailboxProducer {
	return field[pa.MailboxProducer](p, "mailboxProducer")
}

func spawnerOf(p *pa.Props) *pa.SpawnFunc { return field[pa.SpawnFunc](p, "spawner") }

func middlewareOf(p *pa.Props) *[]pa.ReceiverMiddleware {
	return field[[]pa.ReceiverMiddleware](p, "receiverMiddleware")
}

// field returns the address of a field of p, or nil if there is none with that name and type.
func field[T any](p *pa.Props, name string) *T {
	f := reflect.ValueOf(p).Elem().FieldByName(name)
	if !f.IsValid() || f.Type() != reflect.TypeFor[T]() {
		return nil
	}
	return (*T)(f.Addr().UnsafePointer())
}

// checkProps returns an error if [intercept] would not see all messages of actors spawned from p.
func checkProps(p *pa.Props) error {
	switch {
	case mailboxOf(p) == nil || spawnerOf(p) == nil || middlewareOf(p) == nil:
		return errors.New("this version of protoactor-go is not supported")
	case *spawnerOf(p) != nil:
		return errors.New("a router or custom spawn function is not supported, because it could bypass the lease; spawn it as a child of the grain")
	}
	return nil
}

// intercept changes p so that wrap wraps its mailbox, and first runs before all its middleware.
func intercept(p *pa.Props, wrap func(pa.Mailbox) pa.Mailbox, first pa.ReceiverMiddleware) *pa.Props {
	mailbox, middleware := *mailboxOf(p), middlewareOf(p)
	if mailbox == nil {
		mailbox = pa.Unbounded()
	}
	*middleware = slices.Insert(*middleware, 0, first)
	return p.Configure(
		pa.WithMailbox(func() pa.Mailbox { return wrap(mailbox()) }),
		pa.WithReceiverMiddleware(), // rebuilds the chain
	)
}
