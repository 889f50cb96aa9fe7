// Package upgradetest rolls clusters from the latest release to the present version, and back, while clients use
// them. It covers the samples, plain actors, and plain, saved and typed entities on both backends. Its tests start
// real processes, which they build from the repository's own history:
//
//	PANDO_TEST_LONG=1 go test -v ./examples/internal/upgradetest
//
// build_test.go names the released commit. No acknowledged write or moving state may be lost, each key must be
// linearizable, and nothing that worked before may be refused. The longest wait of a client is logged, not checked.
//
// The cluster keeps the release's protocol version throughout, also when all nodes restart. Once it is finalized, the
// release is refused.
//
// The programs of the release are built once per toolchain, and kept in the directory pando-upgradetest
// of [os.UserCacheDir]. It can be deleted whenever no test is running.
package upgradetest
