package topics

import (
	"reflect"
	"sync"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/actor/plainjson"
)

// SizeOf estimates the memory that a queued message takes, in bytes.
func SizeOf(m any) int64 {
	const slot, unknown = 16, 256
	switch m := m.(type) {
	case proto.Message:
		return slot + int64(proto.Size(m))
	case []byte:
		return slot + int64(len(m))
	case string:
		return slot + int64(len(m))
	}
	v := reflect.ValueOf(m)
	if !v.IsValid() || !infoOf(v.Type()).plain {
		return unknown // it may refer to memory that other goroutines change
	}
	s := sizer{bytes: slot + int64(v.Type().Size()), steps: 1 << 16}
	s.addReferenced(v)
	return s.bytes
}

// typeInfo is what SizeOf needs to know of a type.
type typeInfo struct {
	plain  bool  // its values are nothing but what JSON would encode
	fields []int // the fields of a struct that JSON encodes
}

// typeInfos caches infoOf by reflect.Type.
var typeInfos sync.Map

func infoOf(t reflect.Type) *typeInfo {
	if info, ok := typeInfos.Load(t); ok {
		return info.(*typeInfo)
	}
	info := &typeInfo{plain: plainjson.CheckType(t, true) == nil}
	if t.Kind() == reflect.Struct {
		for f := range t.Fields() {
			if (f.IsExported() || f.Anonymous) && f.Tag.Get("json") != "-" {
				info.fields = append(info.fields, f.Index[0])
			}
		}
	}
	typeInfos.Store(t, info)
	return info
}

// sizer adds up the memory of a value.
type sizer struct {
	bytes int64
	steps int // how many more values it visits; this also ends a cycle
}

// addReferenced adds the memory that v refers to.
func (s *sizer) addReferenced(v reflect.Value) {
	if s.steps--; s.steps < 0 {
		return
	}
	switch t := v.Type(); t.Kind() {
	case reflect.String:
		s.bytes += int64(v.Len())
	case reflect.Pointer:
		if !v.IsNil() {
			s.bytes += int64(t.Elem().Size())
			s.addReferenced(v.Elem())
		}
	case reflect.Slice:
		s.bytes += int64(v.Len()) * int64(t.Elem().Size())
		fallthrough
	case reflect.Array:
		for i := 0; i < v.Len() && s.steps > 0 && t.Elem().Kind() > reflect.Complex128; i++ { // numbers refer to nothing
			s.addReferenced(v.Index(i))
		}
	case reflect.Map:
		s.bytes += int64(v.Len()) * int64(t.Key().Size()+t.Elem().Size())
		for entry := v.MapRange(); s.steps > 0 && entry.Next(); { // order: it is an estimate
			s.addReferenced(entry.Key())
			s.addReferenced(entry.Value())
		}
	case reflect.Struct:
		for _, i := range infoOf(t).fields {
			s.addReferenced(v.Field(i))
		}
	}
}
