package typed

import (
	"context"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"
	"strings"
	"unicode/utf8"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
)

// maxIdentityBytes bounds the subject of an identity together with the names and values of its claims.
const maxIdentityBytes = 4 << 10

type identityKey struct{}

// WithIdentity returns a context with an identity, which is empty for an anonymous user. It must not be
// modified afterwards.
func WithIdentity(ctx context.Context, who *durablepb.Identity) context.Context {
	return context.WithValue(ctx, identityKey{}, who)
}

// IdentityOf returns the identity of a context, or nil. It must not be modified.
func IdentityOf(ctx context.Context) *durablepb.Identity {
	who, _ := ctx.Value(identityKey{}).(*durablepb.Identity)
	return who
}

// CheckIdentity returns an error unless an identity, which may be nil, can be sent.
func CheckIdentity(who *durablepb.Identity) error {
	size, valid := len(who.GetSubject()), utf8.ValidString(who.GetSubject())
	for name, value := range who.GetClaims() { // order: a sum
		size, valid = size+len(name)+len(value), valid && utf8.ValidString(name) && utf8.ValidString(value)
	}
	switch {
	case size > maxIdentityBytes:
		return fmt.Errorf("the identity has %d bytes; the limit is %d", size, maxIdentityBytes)
	case !valid:
		return errors.New("the identity is not valid UTF-8")
	}
	return nil
}

// scopedKeyPrefix begins the stored form of a subject's idempotency key.
const scopedKeyPrefix = "\x1f$subject:"

// StoredKeys returns the names under which the receipt of an idempotency key may be stored. A new receipt
// gets the first. The second, if any, is that of the same key without a subject.
//
// A key that imitates a scoped name is always scoped, so that it cannot reach another subject's receipt.
func StoredKeys(subject, key string) []string {
	switch {
	case key == "":
		return nil
	case strings.HasPrefix(key, scopedKeyPrefix):
		return []string{scopedKey(subject, key)}
	case subject == "":
		return []string{key}
	}
	return []string{scopedKey(subject, key), key}
}

func scopedKey(subject, key string) string {
	sum := sha256.Sum256([]byte(key + "\x00" + subject)) // a key contains no NUL
	return scopedKeyPrefix + base64.RawURLEncoding.EncodeToString(sum[:24])
}
