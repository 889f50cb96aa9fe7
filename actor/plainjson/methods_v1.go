//go:build !goexperiment.jsonv2

package plainjson

import "reflect"

// preferred is empty with GOEXPERIMENT=nojsonv2; see methods_v2.go.
var preferred map[reflect.Type]reflect.Type
