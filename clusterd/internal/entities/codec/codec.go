// Package codec encodes the states, requests and replies of typed entities.
// Protobuf messages are encoded as protobuf, and all other types as JSON.
//
// Package encoding/json silently drops or alters some data. This package
// reports an error instead: [Codec.Check] for a type, [Codec.Encode] for a
// value. A type with its own marshaler is responsible for its own contents,
// including fields that it does not know.
package codec

import (
	"crypto/sha256"
	"fmt"
	"reflect"
	"sync"
)

const fingerprintSize = 16

// Codec encodes and decodes values of type T. It is safe for concurrent use.
// If Check fails, every other method returns the same error.
type Codec[T any] struct {
	once   sync.Once
	format format
	err    error
}

// Unknown describes the fields of a stored state that its Go type lacks,
// usually because a newer version of the program wrote them.
type Unknown struct {
	// Nested is the path of an unknown field below the top level, or ""
	// if there is none. Encoding the state again may lose that field.
	Nested string

	// fields holds the unknown top-level fields: protobuf records, or JSON
	// object members separated by commas.
	fields []byte
}

// HasTopLevel reports whether there are unknown top-level fields.
func (u Unknown) HasTopLevel() bool { return len(u.fields) > 0 }

// format is the encoding of one type T. In every method, v is a *T.
type format interface {
	encode(v any, unknownFields []byte) ([]byte, error)
	decode(data []byte, v any) error
	decodeState(data []byte, v any) (Unknown, error)
	decodeEdited(text []byte, v any) error
	// canonical returns the bytes that a fingerprint hashes. Fingerprints are
	// stored, so these bytes must never change.
	canonical(v any) ([]byte, error)
}

// For returns a codec for T. It inspects T only on first use, so it may be
// called before protobuf descriptors are initialized.
func For[T any]() *Codec[T] { return new(Codec[T]) }

// Check returns an error that names the offending field if values of T would
// lose data when they are encoded and decoded.
func (c *Codec[T]) Check() error {
	c.once.Do(func() {
		if t := reflect.TypeFor[T](); isMessage(indirect(t)) {
			c.format, c.err = newProtoFormat(t)
		} else {
			c.format, c.err = newJSONFormat(t)
		}
	})
	return c.err
}

// IsJSON reports whether values are encoded as JSON, rather than as protobuf.
func (*Codec[T]) IsJSON() bool { return !isMessage(indirect(reflect.TypeFor[T]())) }

// Encode returns the deterministic encoding of *v, which is never nil. Cycles
// are errors. In JSON, so are NaN, infinities, NUL and invalid UTF-8.
func (c *Codec[T]) Encode(v *T) ([]byte, error) { return c.EncodeState(v, Unknown{}) }

// EncodeState is like Encode, but includes the unknown top-level fields that
// DecodeState returned. The caller must check unknown.Nested itself.
func (c *Codec[T]) EncodeState(v *T, unknown Unknown) ([]byte, error) {
	if err := c.Check(); err != nil {
		return nil, err
	}
	data, err := c.format.encode(v, unknown.fields)
	return data, c.wrap("encode", err)
}

// Decode replaces *v with the value in data and discards unknown fields. If T
// is a pointer to a message, it allocates the message. It does not retain data.
func (c *Codec[T]) Decode(data []byte, v *T) error {
	if err := c.Check(); err != nil {
		return err
	}
	*v = *new(T)
	return c.wrap("decode", c.format.decode(data, v))
}

// DecodeState is like Decode, but also returns the unknown fields.
func (c *Codec[T]) DecodeState(data []byte, v *T) (Unknown, error) {
	if err := c.Check(); err != nil {
		return Unknown{}, err
	}
	*v = *new(T)
	unknown, err := c.format.decodeState(data, v)
	return unknown, c.wrap("decode", err)
}

// Fingerprint returns a 16-byte hash of *v that stays the same when struct
// fields are reordered or fields with zero values are added, at any depth.
// Empty slices and maps count as zero. Slice elements, map entries, non-nil
// pointers and explicitly present protobuf fields always affect the hash.
func (c *Codec[T]) Fingerprint(v *T) ([]byte, error) {
	if err := c.Check(); err != nil {
		return nil, err
	}
	data, err := c.format.canonical(v)
	if err != nil {
		return nil, c.wrap("fingerprint", err)
	}
	sum := sha256.Sum256(data)
	return sum[:fingerprintSize:fingerprintSize], nil
}

func (c *Codec[T]) wrap(operation string, err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("%s %v: %w", operation, reflect.TypeFor[T](), err)
}

// indirect returns the type that t points to, or t if it is not a pointer.
func indirect(t reflect.Type) reflect.Type {
	if t.Kind() == reflect.Pointer {
		return t.Elem()
	}
	return t
}
