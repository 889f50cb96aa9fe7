package meter

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"google.golang.org/protobuf/proto"
)

// A kind has at most maxMethods methods. Any further ones are counted together as otherMethod.
const (
	maxMethods    = 128
	maxNameLength = 200
	otherMethod   = "(other)"
)

// Lifecycle is the method for calls without a message, such as Started.
const Lifecycle = "(lifecycle)"

// Kind holds the measurements of one kind.
type Kind struct {
	Name string
	// Restarts counts the behaviors that were replaced after an error.
	Restarts atomic.Uint64

	meter  *Meter
	byType atomic.Pointer[[]messageType] // copied on write

	mu     sync.Mutex
	byName map[string]*Method
}

type messageType struct {
	reflect.Type
	method *Method
}

func newKind(m *Meter, name string) *Kind {
	k := &Kind{Name: name, meter: m, byName: map[string]*Method{}}
	k.byType.Store(new([]messageType))
	return k
}

// Method returns the method with a name, and adds it if necessary.
func (k *Kind) Method(name string) *Method {
	name = strings.ToValidUTF8(name[:min(len(name), maxNameLength)], "?")
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.byName[name] == nil && len(k.byName) >= maxMethods {
		name = otherMethod
	}
	m := k.byName[name]
	if m == nil {
		m = &Method{Name: strings.Clone(name), kind: k}
		k.byName[m.Name] = m
	}
	return m
}

// MethodOf returns the method that stands for the type of a message.
func (k *Kind) MethodOf(msg any) *Method {
	if m := k.Known(reflect.TypeOf(msg)); m != nil {
		return m
	}
	known, m := k.byType.Load(), k.Method(typeName(msg))
	if len(*known) < maxMethods { // if the swap fails, the next message tries again
		k.byType.CompareAndSwap(known, new(append(slices.Clip(*known), messageType{reflect.TypeOf(msg), m})))
	}
	return m
}

// Known is the fast path of MethodOf, for callers that would allocate to pass their message as an
// interface. It returns nil for a new type.
func (k *Kind) Known(t reflect.Type) *Method {
	for _, known := range *k.byType.Load() {
		if known.Type == t {
			return known.method
		}
	}
	return nil
}

func typeName(msg any) (name string) {
	name = strings.TrimPrefix(fmt.Sprintf("%T", msg), "*")
	if m, ok := msg.(proto.Message); ok {
		defer func() { _ = recover() }() // a struct may embed a nil message; it keeps its Go name
		name = string(proto.MessageName(m))
	}
	return name
}

// Methods returns the kind's methods, in no order.
func (k *Kind) Methods() []*Method {
	k.mu.Lock()
	defer k.mu.Unlock()
	return slices.Collect(maps.Values(k.byName))
}
