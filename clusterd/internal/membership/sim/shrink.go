package sim

import (
	"errors"
	"slices"
)

// Shrink removes as many lines from a script as it can while the same invariant breaks. A script
// that breaks none is returned unchanged.
func Shrink(sc Script, cfg Config) Script {
	want := brokenInvariant(sc, cfg)
	if want == "" {
		return sc
	}
	for size := len(sc.lines) / 2; size > 0; {
		shorter := dropBlocks(sc, size, func(s Script) bool { return brokenInvariant(s, cfg) == want })
		if len(shorter.lines) == len(sc.lines) {
			size /= 2
		}
		sc = shorter
	}
	return sc
}

// dropBlocks tries to remove each block of size lines, starting at the end. It keeps each removal after
// which the script still fails.
func dropBlocks(sc Script, size int, fails func(Script) bool) Script {
	for at := len(sc.lines) - size; at >= 0; at -= size {
		shorter := Script{slices.Delete(slices.Clone(sc.lines), at, at+size)}
		if fails(shorter) {
			sc = shorter
		}
		at = min(at, len(sc.lines))
	}
	return sc
}

// brokenInvariant returns the name of the invariant that the script breaks, "" if none.
func brokenInvariant(sc Script, cfg Config) string {
	_, err := sc.Run(cfg)
	if f, ok := errors.AsType[*Failure](err); ok {
		return f.Invariant
	}
	return ""
}
