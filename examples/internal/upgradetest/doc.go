// Package upgradetest rolls clusters from the released versions to the present one, and back, while
// clients use them. It covers the samples, durable timers, plain actors, and typed entities on both
// backends. Its tests start real processes, which they build from the repository's own history:
//
//	PANDO_TEST_LONG=1 go test -v ./examples/internal/upgradetest
//
// build_test.go lists the released commits. The key-value server, typed entities and plain actors with
// moving states are upgraded from every release that has them. The other programs are upgraded from the
// oldest such release, from 28916f2e and from the newest. The flag -newest skips all releases but the newest.
//
// No acknowledged write or moving state may be lost, each key must be linearizable, and nothing that
// worked before may be refused. The longest wait of a client is logged, not checked.
//
// The programs of a release are built once per toolchain, and kept in the directory pando-upgradetest
// of [os.UserCacheDir]. It can be deleted whenever no test is running.
package upgradetest
