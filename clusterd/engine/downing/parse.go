package downing

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"
)

// ErrUnknownStrategy is wrapped in the error that Parse returns for an unknown strategy or a
// missing argument.
var ErrUnknownStrategy = errors.New("downing: unknown strategy")

// Parse parses the text form of a strategy: keep-majority, static-quorum:SIZE, keep-oldest,
// keep-referee:HOST:PORT, lease-majority:TTL or down-all. The empty string means keep-majority. The
// result for lease-majority has no lease store yet; add one with lease.Majority.
func Parse(text string) (Strategy, error) {
	name, argument, given := strings.Cut(text, ":")
	switch {
	case text == "" || text == "keep-majority":
		return KeepMajority{}, nil
	case text == "keep-oldest":
		return KeepOldest{}, nil
	case text == "down-all":
		return DownAll{}, nil
	case text == "lease-majority":
		return LeaseMajority{}, nil
	case name == "lease-majority":
		ttl, err := time.ParseDuration(argument)
		if err != nil || ttl <= 0 {
			return nil, fmt.Errorf("%w: %q: want lease-majority:TTL with a duration", ErrUnknownStrategy, text)
		}
		return LeaseMajority{TTL: ttl}, nil
	case name == "static-quorum":
		size, err := strconv.Atoi(argument)
		if err != nil || size < 1 {
			return nil, fmt.Errorf("%w: %q: want static-quorum:SIZE with a size of at least 1", ErrUnknownStrategy, text)
		}
		return StaticQuorum{Size: size}, nil
	case name == "keep-referee":
		if !given || !strings.Contains(argument, ":") {
			return nil, fmt.Errorf("%w: %q: want keep-referee:HOST:PORT", ErrUnknownStrategy, text)
		}
		return KeepReferee{Address: argument}, nil
	}
	return nil, fmt.Errorf("%w: %q: want keep-majority, static-quorum:SIZE, keep-oldest, keep-referee:HOST:PORT, lease-majority:TTL or down-all",
		ErrUnknownStrategy, text)
}
