package main

import (
	"testing"

	"github.com/pando-go/pando/examples/internal/demo/demotest"
)

func TestOutput(t *testing.T) {
	demotest.Check(t, config, run, `analytics received the order for apples
billing received the order for apples
shipping received the order for apples
analytics received the order for bread
billing received the order for bread
shipping received the order for bread
`)
}
