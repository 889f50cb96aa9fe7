package app

import (
	"fmt"
	"runtime/debug"
	"strings"

	"github.com/pando-go/pando/clusterd/internal/node/executable"
)

// buildVersion differs between builds. It needs no order, because the node that joined last counts as newest.
func buildVersion() (string, error) {
	if info, ok := debug.ReadBuildInfo(); ok && strings.HasPrefix(info.Main.Version, "v") && !strings.HasSuffix(info.Main.Version, "dirty") {
		return info.Main.Version, nil
	}
	digest, err := executable.Digest()
	return fmt.Sprintf("%.12s", digest), err
}
