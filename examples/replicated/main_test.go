package main

import (
	"testing"

	"github.com/pando-go/pando/examples/internal/demo/demotest"
)

func TestOutput(t *testing.T) {
	demotest.Check(t, config, run, `another node sees the limit for acme: {PerSecond:10 Burst:20}
quorum read after the update: {PerSecond:50 Burst:100}
node 0: [ada bob cleo] online, 30 requests
node 1: [ada bob cleo] online, 30 requests
node 2: [ada bob cleo] online, 30 requests
`)
}
