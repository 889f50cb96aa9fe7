//go:build goexperiment.jsonv2

package plainjson

import (
	"encoding"
	"encoding/json/v2"
	"reflect"
)

// preferred maps a traditional interface to the one that encoding/json calls instead, if a type has it.
var preferred = map[reflect.Type]reflect.Type{
	jsonMarshaler:   reflect.TypeFor[json.MarshalerTo](),
	jsonUnmarshaler: reflect.TypeFor[json.UnmarshalerFrom](),
	textMarshaler:   reflect.TypeFor[encoding.TextAppender](),
}
