//go:build !purego

package flat

import (
	"reflect"
	"unsafe"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
)

// Decoder reads messages of one type. It belongs to one goroutine.
type Decoder struct {
	typ  protoreflect.MessageType
	flat *Type // nil: it is not flat
	slab slab
}

// NewDecoder returns the decoder of a type.
func NewDecoder(typ protoreflect.MessageType) *Decoder {
	d := &Decoder{typ: typ}
	if info, ok := generated(typ.New().Interface()); ok {
		d.flat = TypeOf(info.GoReflectType.Elem(), info.Desc)
		if d.flat != nil {
			d.slab = newSlab(info.GoReflectType)
		}
	}
	return d
}

// Decode decodes payload without retaining it.
func (d *Decoder) Decode(payload []byte) (proto.Message, error) {
	if d.flat != nil {
		m := d.slab.new(len(payload))
		if d.flat.Read(payload, wordsOf(m)[1]) {
			return m, nil
		}
	}
	m := d.typ.New().Interface()
	return m, proto.Unmarshal(payload, m)
}

// Small messages are allocated up to eight at a time: a message in a burst then costs an eighth of an
// allocation. Retaining one message also retains its neighbors, so large messages are allocated singly.
const (
	slabLen        = 8
	maxSlabBytes   = 512 // bytes of one allocation: the garbage collector is quickest with those
	maxSlabPayload = 256 // the largest payload that counts as small
)

// slab allocates messages of one type, several at a time.
type slab struct {
	elemType  reflect.Type // the message's struct
	arrayType reflect.Type // an array of n such structs
	n         int
	typedNil  proto.Message // the nil pointer of the type
	array     unsafe.Pointer
	left      int // unused elements at the end of array
}

func newSlab(pointer reflect.Type) slab {
	t := pointer.Elem()
	n := min(slabLen, max(1, maxSlabBytes/int(t.Size())))
	return slab{elemType: t, arrayType: reflect.ArrayOf(n, t), n: n, typedNil: reflect.Zero(pointer).Interface().(proto.Message)}
}

// new returns an empty message for a payload of size bytes.
func (s *slab) new(size int) proto.Message {
	if size > maxSlabPayload {
		return s.message(reflect.New(s.elemType).UnsafePointer())
	}
	if s.left == 0 {
		s.array, s.left = reflect.New(s.arrayType).UnsafePointer(), s.n
	}
	m := s.message(unsafe.Add(s.array, s.elemType.Size()*uintptr(s.n-s.left)))
	s.left--
	return m
}

// message returns the message at p. It copies the typed nil interface and sets its data word, since
// reflect would take as long as decoding the message.
func (s *slab) message(p unsafe.Pointer) proto.Message {
	m := s.typedNil
	(*ifaceWords)(unsafe.Pointer(&m))[1] = p
	return m
}
