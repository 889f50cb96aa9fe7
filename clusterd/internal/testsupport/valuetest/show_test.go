package valuetest

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math"
	"math/big"
	"net/netip"
	"net/url"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/pando-go/pando/actor"
)

// show lists what a program can observe of v, except for zero fields.
func show(v any) string { return shower{}.show(reflect.ValueOf(v)) }

// shower holds the pointers that were visited.
type shower map[uintptr]bool

func (s shower) show(v reflect.Value) string {
	if !v.IsValid() {
		return "nil"
	}
	if v.CanInterface() {
		switch x := v.Interface().(type) {
		case time.Time:
			return fmt.Sprint(x.UTC(), " at ", x.Format("15:04:05"), ", a day later ", x.AddDate(0, 0, 1).UTC(), ", monotonic: ", x != x.Round(0))
		case Set:
			return s.show(reflect.ValueOf(x.refs))
		case actor.Ref[string]:
			return fmt.Sprintf("ref(%v)", x.PID())
		case *big.Int, *big.Rat, netip.Addr, *url.URL:
			return fmt.Sprint(x)
		case big.Int:
			return x.String()
		case *big.Float:
			return x.Text('g', 40)
		case json.RawMessage:
			return fmt.Sprintf("%q", []byte(x))
		case error:
			return fmt.Sprint(x, errors.Is(x, io.EOF))
		}
	}
	var parts []string
	switch v.Kind() {
	case reflect.Interface:
		return fmt.Sprintf("%T ", v.Interface()) + s.show(v.Elem())
	case reflect.Pointer:
		if s[v.Pointer()] {
			return "shared"
		}
		s[v.Pointer()] = true
		return "&" + s.show(v.Elem())
	case reflect.Struct:
		for f, field := range v.Fields() {
			if !isZero(field) {
				parts = append(parts, f.Name+":"+s.show(field))
			}
		}
	case reflect.Map:
		for key, elem := range v.Seq2() {
			parts = append(parts, s.show(key)+":"+s.show(elem))
		}
		slices.Sort(parts)
	case reflect.Slice, reflect.Array:
		if v.Kind() == reflect.Slice && v.IsNil() {
			return "nil"
		}
		for _, elem := range v.Seq2() {
			parts = append(parts, s.show(elem))
		}
	case reflect.String:
		return fmt.Sprintf("%+q", v)
	default:
		return fmt.Sprint(v)
	}
	return "{" + strings.Join(parts, " ") + "}"
}

func isZero(v reflect.Value) bool {
	if v.Type() == reflect.TypeFor[time.Time]() {
		return v.Interface().(time.Time).IsZero()
	}
	return v.IsZero() && !(v.CanFloat() && math.Signbit(v.Float()))
}
