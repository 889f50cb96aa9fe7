package entity

import (
	"context"
	"maps"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

// Identity is the user on whose behalf a call is made. The zero Identity is anonymous. Pando does not
// verify identities: the application authenticates its users, and all nodes and clients are trusted.
//
// A call fails with [ErrBadCall] unless the strings of its identity are UTF-8, and have at most 4 KiB
// together.
type Identity struct {
	// Subject identifies the user among the users of all tenants. Each subject has its own idempotency keys.
	Subject string
	// Claims are further facts about the user, such as a tenant or a role. They may differ between calls
	// with the same idempotency key.
	Claims map[string]string
}

// Is reports whether the identity has this subject. Unlike a comparison it is false for the empty subject,
// so an anonymous caller does not match the unset owner of a new or deleted entity.
func (who Identity) Is(subject string) bool { return subject != "" && who.Subject == subject }

// WithIdentity returns a context whose calls and reads carry a copy of an identity. It reaches guards and
// handlers, and follows [Query.Read]. It is never stored, so timers, sends and tasks are anonymous.
//
// With such a context, even for the zero Identity, a history begins after the entity's latest deletion, because
// the earlier events may belong to another user. Without one, the program reads the whole history.
func WithIdentity(ctx context.Context, who Identity) context.Context {
	return typed.WithIdentity(ctx, &durablepb.Identity{Subject: who.Subject, Claims: maps.Clone(who.Claims)})
}

// IdentityOf returns a copy of the identity of a context, such as a [Context] or a [View].
func IdentityOf(ctx context.Context) Identity {
	who := typed.IdentityOf(ctx)
	return Identity{who.GetSubject(), maps.Clone(who.GetClaims())}
}
