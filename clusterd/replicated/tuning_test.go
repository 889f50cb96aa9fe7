package replicated_test

import "github.com/pando-go/pando/clusterd/internal/testsupport/tuning"

func init() { tuning.ForVirtualTime() }
