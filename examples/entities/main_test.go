package main

import (
	"testing"

	"github.com/pando-go/pando/examples/internal/demo/demotest"
)

func TestOutput(t *testing.T) {
	demotest.Check(t, config, run, `ada's cart: [apples]
ada's cart: [apples bread]
ada's cart: [apples bread cheese]
bob's cart: [tea]
stopping the node that hosts ada's cart
ada's cart: [apples bread cheese]
`)
}
