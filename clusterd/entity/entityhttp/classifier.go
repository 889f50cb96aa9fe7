package entityhttp

import (
	"cmp"
	"context"
	"database/sql/driver"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"syscall"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

// class is the response to the errors that match err. Their own text is not sent, because it may name
// nodes and Go types.
type class struct {
	err          error
	status       int
	code, detail string
}

const unknownOutcomeDetail = "the request may have taken effect; repeat it only with the same Idempotency-Key"

// classes is ordered from specific to general.
var classes = []class{
	{entity.ErrRejected, http.StatusConflict, "rejected", ""},
	{entity.ErrKeyReused, http.StatusUnprocessableEntity, "key_reused", "the Idempotency-Key was used for a different request"},
	{entity.ErrBadCall, http.StatusBadRequest, "invalid_request", "an entity's ID is invalid, or the request or the user's identity is too large or has a value that cannot be stored"},
	{entity.ErrPermanent, http.StatusInternalServerError, "internal", ""},
	{entity.ErrUnknownOutcome, http.StatusGatewayTimeout, "unknown_outcome", unknownOutcomeDetail},
	{entity.ErrRetryable, http.StatusServiceUnavailable, "unavailable", "nothing was changed; try again later"},
	{context.DeadlineExceeded, http.StatusGatewayTimeout, "unknown_outcome", unknownOutcomeDetail},
	{context.Canceled, http.StatusGatewayTimeout, "unknown_outcome", unknownOutcomeDetail},
}

// identifyError is an error of Config.Identify.
type identifyError struct{ error }

func (e identifyError) Unwrap() error { return e.error }

// classifier turns errors into problems, and logs the causes that it withholds from clients.
type classifier struct {
	own, standard []class
	log           *slog.Logger
}

func newClassifier(statuses map[error]int, log *slog.Logger) classifier {
	c := classifier{standard: slices.Clone(classes), log: log}
	for _, err := range byPrecedence(statuses) {
		if i := slices.IndexFunc(classes, func(c class) bool { return c.err == err }); i >= 0 {
			c.standard[i].status = statuses[err]
		} else {
			c.own = append(c.own, class{err, statuses[err], "rejected", fmt.Sprint(err)})
		}
	}
	return c
}

func byPrecedence(statuses map[error]int) []error {
	return slices.SortedFunc(maps.Keys(statuses), func(a, b error) int {
		return cmp.Or(cmp.Compare(statuses[a], statuses[b]), cmp.Compare(fmt.Sprint(a), fmt.Sprint(b)))
	})
}

func (c classifier) classify(r *http.Request, err error) *problem {
	if p, ok := errors.AsType[*problem](err); ok {
		return p
	}
	outcome := typed.OutcomeOf(err)
	rejected := outcome.GetStatus() == durablepb.Outcome_REJECTED
	found := c.find(err, rejected)
	if rejected {
		return newProblem(found.status, outcome.Code, outcome.Text)
	}
	switch {
	case found.code == "internal":
		c.log.Error("HTTP request failed", "route", r.Pattern, "error", err,
			"remedy", "fix the cause, or declare an expected error with entity.NewError")
	case found.status >= 500 && r.Context().Err() == nil:
		c.log.Warn("HTTP request could not be completed", "route", r.Pattern, "status", found.status, "error", err)
	}
	return newProblem(found.status, found.code, found.detail)
}

func (c classifier) find(err error, rejected bool) class {
	if found, ok := match(c.own, err); ok {
		return found
	}
	found, ok := match(c.standard, err)
	switch _, identifying := errors.AsType[identifyError](err); {
	case identifying && !ok && !rejected && (isNetworkError(err) || isDatabaseOutage(err)):
		found, _ = match(c.standard, entity.ErrRetryable)
	case identifying && (!ok || rejected || errors.Is(err, entity.ErrBadCall)):
		found = class{status: http.StatusUnauthorized, code: "unauthenticated"}
	case rejected: // a declared error that no entity returned does not match its class
		found, _ = match(c.standard, entity.ErrRejected)
	case errors.Is(err, entity.ErrPurged): // after 504, a client would retry until the key expires and the request runs again
		found, _ = match(c.standard, entity.ErrKeyReused)
		found.detail = "the Idempotency-Key was used before the entity was purged; do not repeat the request"
	case !ok:
		found, _ = match(c.standard, entity.ErrPermanent)
	}
	return found
}

// isNetworkError reports whether a connection has failed. Errors about malformed addresses and missing
// files implement net.Error too, and a bad credential can cause them.
func isNetworkError(err error) bool {
	cause, _ := errors.AsType[net.Error](err)
	switch cause := cause.(type) {
	case nil:
		return errors.Is(err, driver.ErrBadConn)
	case *net.AddrError, *net.ParseError:
		return false
	case *url.Error:
		return cause.Op != "parse"
	case syscall.Errno:
		return cause == syscall.ECONNREFUSED || cause == syscall.ECONNRESET || cause == syscall.EPIPE || cause.Timeout()
	}
	return true
}

// sqlStateError is an error from an SQL server, as drivers such as pgx report it.
type sqlStateError interface {
	error
	SQLState() string
}

// isDatabaseOutage reports whether an SQL server has refused or ended a connection, as during its restart.
func isDatabaseOutage(err error) bool {
	const connectionException, insufficientResources, operatorIntervention = "08", "53", "57"
	cause, ok := errors.AsType[sqlStateError](err)
	return ok && slices.ContainsFunc([]string{connectionException, insufficientResources, operatorIntervention}, func(class string) bool {
		return strings.HasPrefix(cause.SQLState(), class)
	})
}

func match(classes []class, err error) (class, bool) {
	for _, c := range classes {
		if errors.Is(err, c.err) {
			return c, true
		}
	}
	return class{}, false
}
