// Package storetest is the former location of [github.com/pando-go/pando/clusterd/store/storetest].
//
// Deprecated: Import github.com/pando-go/pando/clusterd/store/storetest instead.
package storetest

import (
	"testing"

	"github.com/pando-go/pando/clusterd/store/storetest"
)

// Open is an alias of [storetest.Open].
type Open = storetest.Open

// Run calls [storetest.Run].
func Run(t *testing.T, open Open) { storetest.Run(t, open) }
