// Package upgradetest rolls clusters of the samples from each released version to the
// present one, and back, while clients use them. Its tests start real processes of
// both, which they build from the repository's own history:
//
//	PANDO_TEST_LONG=1 go test -v ./examples/internal/upgradetest
//
// build_test.go lists the released commits. No acknowledged write may be lost, each key must be
// linearizable, and nothing that worked before may be refused. The longest wait of a client is
// logged, not checked.
package upgradetest
