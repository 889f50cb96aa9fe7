//go:build !(darwin || dragonfly || freebsd || linux || netbsd || openbsd)

package reliable

func lockQueue(Queue) (unlock func(), _ error) { return func() {}, nil }
