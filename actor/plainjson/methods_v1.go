//go:build !(go1.27 && goexperiment.jsonv2)

package plainjson

import "reflect"

// preferred is empty before Go 1.27; see methods_v2.go.
var preferred map[reflect.Type]reflect.Type
