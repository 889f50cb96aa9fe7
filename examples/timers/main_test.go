package main

import (
	"testing"

	"github.com/pando-go/pando/examples/internal/demo/demotest"
)

func TestOutput(t *testing.T) {
	demotest.Check(t, config, run, `ada leads with 500 (closed: false)
bob leads with 800 (closed: false)
stopping the node that set the timer
bob wins with 800 (closed: true)
`)
}
