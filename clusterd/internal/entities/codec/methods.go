package codec

import (
	"encoding"
	"encoding/json"
	"reflect"

	"github.com/pando-go/pando/actor/plainjson"
)

var (
	jsonMarshaler   = reflect.TypeFor[json.Marshaler]()
	jsonUnmarshaler = reflect.TypeFor[json.Unmarshaler]()
	textMarshaler   = reflect.TypeFor[encoding.TextMarshaler]()
	textUnmarshaler = reflect.TypeFor[encoding.TextUnmarshaler]()

	numberType     = reflect.TypeFor[json.Number]()
	rawMessageType = reflect.TypeFor[json.RawMessage]()
)

// has reports whether *t implements iface. It is false if t is itself a pointer
// or an interface.
func has(t, iface reflect.Type) bool { return reflect.PointerTo(t).Implements(iface) }

// usesJSONMethod reports whether t has jsonMarshaler or jsonUnmarshaler, or its streaming form.
func usesJSONMethod(t, iface reflect.Type) bool { return plainjson.Calls(t, iface) }
