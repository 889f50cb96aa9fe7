package remote

import (
	"fmt"
	"reflect"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/actor/plainjson"
)

// A plain message is one that no configured codec handles, and that is neither protobuf nor text nor bytes.

// encodePlain encodes nil, a boolean, a number, or a message of a registered or declared type.
func (cs *codecs) encodePlain(b []byte, msg any) (typ string, _ []byte, err error) {
	if msg == nil {
		return typeNil, b, nil
	}
	r, t := currentRegistry(), reflect.TypeOf(msg)
	typ, registered := r.wireNames[t]
	if !registered {
		if typ, out, ok := appendScalar(b, msg); ok {
			return typ, out, nil
		}
		if typ, err = r.declaredName(t); err != nil {
			return "", b, err
		}
	}
	name := strings.TrimPrefix(typ, jsonName+":")
	if j, _ := cs.find(jsonName).(jsonCodec); j.types[name] != nil {
		return "", b, fmt.Errorf("%w: %T has the name %q, which Config.Codecs uses for %v", actor.ErrNotPortable, msg, name, j.types[name])
	}
	out, err := callCodec(func() ([]byte, error) { return plainjson.Append(b, msg) })
	if err != nil {
		return "", b, fmt.Errorf("%w: %T: %w", actor.ErrNotPortable, msg, err)
	}
	return typ, out, nil
}

// declaredName returns the wire name of a type that is not registered.
func (r *registry) declaredName(t reflect.Type) (string, error) {
	declared := plainjson.DeclaredType(t)
	switch {
	case declared == nil:
		return "", r.unregisteredError(t)
	case declared.Check() != nil:
		return "", fmt.Errorf("%w: %w", actor.ErrNotPortable, declared.Check())
	case declared.Ambiguous() || r.codec.types[strings.TrimPrefix(declared.WireName, jsonName+":")] != nil:
		return "", fmt.Errorf("%w: %w", actor.ErrNotPortable, ambiguousError(t))
	}
	return declared.WireName, nil
}

// plainType returns the registered or declared type with a name.
func (r *registry) plainType(name string) (reflect.Type, error) {
	if t := r.codec.types[name]; t != nil {
		return t, nil
	}
	declared := plainjson.DeclaredName(name)
	switch {
	case declared == nil:
		return nil, fmt.Errorf("%w: no kind, topic, actor or ask of the receiving program has the type %q; "+
			"call remote.RegisterType for it in all programs", ErrUnknownType, name)
	case declared.Ambiguous():
		return nil, ambiguousError(declared.Go)
	}
	return declared.Go, declared.Check()
}

func ambiguousError(t reflect.Type) error {
	return fmt.Errorf("two types have the name %v; rename one, or give each its own name with remote.RegisterType", t)
}

// checkType implements [actor.ServiceHandle.CheckType]. It accepts a type with an ambiguous name, which is harmless
// until a value must travel.
func (cs *codecs) checkType(msg any, declared bool) error {
	switch msg.(type) {
	case nil, proto.Message, string, []byte, actor.FrozenBytes, actor.ProtocolBytes:
		return nil
	}
	r, t := currentRegistry(), reflect.TypeOf(msg)
	var lossy error
	if declared {
		if lossy = plainjson.Declare(t).Check(); lossy == nil {
			return nil
		}
	}
	switch {
	case r.wireNames[t] != "", scalarNames[t] != "", slices.ContainsFunc(cs.list, func(c Codec) bool { return handles(c, msg) }):
		return nil
	case declared:
		return fmt.Errorf("%w: %w", actor.ErrNotPortable, lossy)
	}
	return r.unregisteredError(t)
}

// handles reports whether c encodes msg. A codec that panics does, so that encoding reports the panic.
func handles(c Codec, msg any) bool {
	ok, err := callCodec(func() (bool, error) {
		_, ok := c.TypeOf(msg)
		return ok, nil
	})
	return ok || err != nil
}
