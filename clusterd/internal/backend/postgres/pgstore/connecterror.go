package pgstore

import (
	"errors"
	"regexp"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5/pgconn"
)

// connectError replaces the text of an error that contains a [pgconn.ConnectError].
type connectError struct {
	text  string
	cause error
}

func (e connectError) Error() string { return e.text }
func (e connectError) Unwrap() error { return e.cause }

// connectAttempt matches pgx's line for one attempt, and captures the address and the reason.
var connectAttempt = regexp.MustCompile(`^(\S+) \(\S+\): (?:dial error: )?(?:dial \w+ \S+: )?(?:connect: )?(.*)`)

// shortenConnectError names each address and each reason once, on one line. pgx prints a line for each
// address and TLS mode. Other errors are returned unchanged.
func shortenConnectError(err error) error {
	e, ok := errors.AsType[*pgconn.ConnectError](err)
	if !ok {
		return err
	}
	var addresses, reasons []string
	for reason := range strings.SplitSeq(e.Unwrap().Error(), "\n") {
		if match := connectAttempt.FindStringSubmatch(reason); match != nil {
			addresses, reason = appendUnique(addresses, match[1]), match[2]
		}
		reasons = appendUnique(reasons, reason)
	}
	if len(addresses) == 0 {
		addresses = []string{e.Config.Host}
	}
	short := "cannot connect to " + strings.Join(addresses, " or ") + ": " + strings.Join(reasons, "; ")
	return connectError{strings.Replace(err.Error(), e.Error(), short, 1), err}
}

func appendUnique(list []string, s string) []string {
	if slices.Contains(list, s) {
		return list
	}
	return append(list, s)
}
