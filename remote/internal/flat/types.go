//go:build !purego

package flat

import (
	"reflect"
	"sync"
	"sync/atomic"
	"unsafe"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/runtime/protoimpl"
)

// Types encodes messages and caches the type information that package proto looks up for each
// message. It may be used from any goroutine; the zero Types is ready for use. There are at most as
// many types as are linked into the program.
type Types struct {
	last atomic.Pointer[cachedType]
	all  sync.Map // *cachedType by typeWord
}

// cachedType holds the information that all messages of one type share.
type cachedType struct {
	typeWord unsafe.Pointer // see ifaceWords; nil if several message types share the Go type
	name     string
	flat     *Type // nil: it is not flat
}

// ifaceWords are the two words of an interface that holds a pointer: its type or method table, and
// the pointer.
type ifaceWords [2]unsafe.Pointer

func wordsOf(msg any) ifaceWords { return *(*ifaceWords)(unsafe.Pointer(&msg)) }

// Append appends the encoded m to b and returns the name of its type.
func (ts *Types) Append(b []byte, m proto.Message) (name string, _ []byte, err error) {
	t := ts.lookup(m)
	if p := wordsOf(m)[1]; t.flat != nil && p != nil {
		if out, ok := t.flat.Append(b, p); ok {
			return t.name, out, nil
		}
	}
	out, err := proto.MarshalOptions{}.MarshalAppend(b, m)
	return t.name, out, err
}

// Message is a flat message, ready to be encoded directly into its destination.
type Message struct {
	Type string // its full name
	Size int    // bytes that Append will append, unless the message is modified first
	flat *Type
	ptr  unsafe.Pointer
}

// MatchLast returns msg if it is a flat message of the same type as the last one: most are.
func (ts *Types) MatchLast(msg any) (Message, bool) {
	t, w := ts.last.Load(), wordsOf(msg)
	if t == nil || t.typeWord != w[0] || t.flat == nil || w[1] == nil {
		return Message{}, false
	}
	n, ok := t.flat.Size(w[1])
	return Message{Type: t.name, Size: n, flat: t.flat, ptr: w[1]}, ok
}

// Append appends the encoded message to b.
func (m Message) Append(b []byte) []byte {
	b, _ = m.flat.Append(b, m.ptr)
	return b
}

// lookup returns the type of m.
func (ts *Types) lookup(m proto.Message) *cachedType {
	word := wordsOf(m)[0]
	if t := ts.last.Load(); t != nil && t.typeWord == word {
		return t
	}
	v, ok := ts.all.Load(word)
	if !ok {
		name := string(m.ProtoReflect().Descriptor().FullName())
		info, ok := generated(m)
		if !ok { // not cached: one Go type may represent many message types
			return &cachedType{name: name}
		}
		v, _ = ts.all.LoadOrStore(word, &cachedType{typeWord: word, name: name, flat: TypeOf(info.GoReflectType.Elem(), info.Desc)})
	}
	t := v.(*cachedType)
	ts.last.Store(t)
	return t
}

// generated returns what is known of the type of m, if that is a pointer to a struct
// that protoc-gen-go has generated, and not something that wraps one.
func generated(m proto.Message) (*protoimpl.MessageInfo, bool) {
	mi, ok := m.ProtoReflect().Type().(*protoimpl.MessageInfo)
	return mi, ok && reflect.TypeOf(m) == mi.GoReflectType && mi.GoReflectType.Kind() == reflect.Pointer
}
