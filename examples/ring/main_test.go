package main

import (
	"testing"

	"github.com/pando-go/pando/examples/internal/demo/demotest"
)

func TestOutput(t *testing.T) {
	demotest.Check(t, config, run, `ada tries to register the sensor: its owner is ada
bob tries to register the sensor: its owner is ada
stopping one node
reading at 09:00: 18.5 °C
latest two readings:
  11:00: 23.5 °C
  10:00: 21.0 °C
`)
}
