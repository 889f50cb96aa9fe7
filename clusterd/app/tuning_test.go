package app_test

import (
	"flag"
	"testing"

	"github.com/pando-go/pando/clusterd/internal/testsupport/tuning"
)

func init() {
	testing.Init()
	if err := flag.Set("test.parallel", tuning.WaitingTests()); err != nil {
		panic(err)
	}
}
