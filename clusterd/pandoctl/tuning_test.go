package main

import (
	"flag"
	"testing"

	"github.com/pando-go/pando/clusterd/internal/testsupport/tuning"
)

func init() {
	tuning.ForVirtualTime()
	testing.Init()
	if err := flag.Set("test.parallel", tuning.WaitingTests()); err != nil {
		panic(err)
	}
}
