// Package version tells which build an example's process runs.
package version

import "runtime/debug"

// linked is set by builds without version control:
//
//	go build -ldflags "-X github.com/pando-go/pando/examples/internal/version.linked=v1.2.3"
var linked string

// String is the version that the program was built from. Between releases it ends with
// the commit, as in v0.0.0-20260102030405-0123456789ab, so that newer versions compare
// as greater. "(devel)" is a build that knows of no commit, such as that of go run.
func String() string {
	if linked != "" {
		return linked
	}
	if info, ok := debug.ReadBuildInfo(); ok && info.Main.Version != "" {
		return info.Main.Version
	}
	return "(devel)"
}
