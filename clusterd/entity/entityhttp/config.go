package entityhttp

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/pando-go/pando/actor/proclimit"
	"github.com/pando-go/pando/clusterd/entity"
)

// Config configures a handler. Only Identify is required.
type Config struct {
	// Identify authenticates a request, and returns its user and the id of the entity, which is usually
	// r.PathValue("id"). The zero identity is anonymous. An id with braces is refused, because they would
	// choose its shard. Identify is called concurrently, and must not read the body.
	//
	// An error has status 401, unless it is in Status or reports that a call to an entity has failed. A
	// network error, or one with an SQLSTATE of class 08, 53 or 57, has status 503. Wrap
	// [entity.ErrRetryable] to report any other outage, including a bare io.EOF, which a malformed token can
	// cause too. A timeout has status 504.
	Identify func(r *http.Request) (who entity.Identity, id string, err error)
	// Status assigns statuses to errors, which are matched with errors.Is. A status is 400 to 599, or 202
	// for work that continues. Any other rejection has status 409. An error of your own takes precedence
	// over a class such as [entity.ErrRejected]; after that, the lowest status does.
	Status map[error]int
	// WriteError writes the status and the body of every error response, in place of problem details. status,
	// code and detail are those of the problem, and detail may be empty. err is the cause, for errors.Is and
	// errors.As; do not send its text, which may name nodes and other users' entities.
	//
	// It is called concurrently, with the headers already set and a Content-Type of application/json. An error
	// inside a stream remains an event with problem details.
	WriteError func(w http.ResponseWriter, r *http.Request, status int, code, detail string, err error)
	// Timeout is the deadline for a call or query, and separately for Identify. The default is 30 s.
	Timeout time.Duration
	// MaxStreams limits the handler's open streams. The default is 10,000.
	MaxStreams int
	// MaxStreamsPerSubject limits the open streams of one user who is not anonymous. The default is 100.
	MaxStreamsPerSubject int
	// MaxStreamTime is the longest life of a stream, and so bounds how long a user keeps reading once
	// Identify would refuse them. Each stream closes up to a tenth earlier. The default is 5 min.
	MaxStreamTime time.Duration
	// PathFields makes each wildcard other than {id} fill the request's field with that JSON name, ignoring
	// case, '_' and '-'. {value} fills a request that is not a struct. The field must not be an array or an
	// object. A value that does not parse, or that the body or a parameter contradicts, has status 400.
	//
	// By default, wildcards reach only Identify, and Handler returns an error if one has a field's name.
	PathFields bool
	// IgnoreUnknownFields accepts a request with fields or URL parameters that its type lacks, and discards
	// them. By default, it has status 400.
	//
	// They count toward the limits of a request, but not toward what its Idempotency-Key compares. A known
	// field is still refused if it is in the URL instead of the body, or the reverse. In a protobuf message,
	// unknown names of enum values are discarded too.
	IgnoreUnknownFields bool
	// TrustedOrigins lists the other origins from which browsers may write, as in "https://app.example.com".
	TrustedOrigins []string
}

// Handler returns a handler that serves the routes through via. Its error lists all mistakes in the
// configuration and the routes.
//
// If a kind has guards, a route whose operation no [entity.Kind.Allow] lists has status 500. On a node that
// hosts the kind, Handler logs a warning about it, unless the route is a [Read] or calls a function of your own.
func (c Config) Handler(via entity.Caller, routes ...Route) (http.Handler, error) {
	if via == nil {
		return nil, errors.New("entityhttp: Handler needs a node, a client or a test kit")
	}
	h := &handler{
		via:           via,
		identify:      c.Identify,
		timeout:       cmp.Or(c.Timeout, 30*time.Second),
		maxStreamTime: cmp.Or(c.MaxStreamTime, 5*time.Minute),
		pathFields:    c.PathFields,
		ignoreUnknown: c.IgnoreUnknownFields,
		writeError:    c.WriteError,
		errors:        newClassifier(c.Status, proclimit.Logger(via.System().Log())),
		memory:        newMemory(poolBytes()),
		streams:       newStreamSet(cmp.Or(c.MaxStreams, 10_000), cmp.Or(c.MaxStreamsPerSubject, 100)),
		document:      newDocument(via.System().Name(), c),
	}
	faults := c.validate()
	for _, origin := range c.TrustedOrigins {
		faults = append(faults, h.origins.AddTrustedOrigin(origin))
	}
	for _, route := range routes {
		if err := h.add(route); err != nil {
			faults = append(faults, fmt.Errorf("route %q: %w", route.pattern, err))
		}
	}
	if err := errors.Join(faults...); err != nil {
		return nil, fmt.Errorf("entityhttp: %w", err)
	}
	return h, nil
}

func (c Config) validate() (faults []error) {
	if c.Identify == nil {
		faults = append(faults, errors.New("Config.Identify is required"))
	}
	if c.Timeout < 0 || c.MaxStreamTime < 0 || c.MaxStreams < 0 || c.MaxStreamsPerSubject < 0 {
		faults = append(faults, errors.New("Config.Timeout, MaxStreamTime, MaxStreams and MaxStreamsPerSubject must not be negative"))
	}
	for _, err := range byPrecedence(c.Status) {
		if status := c.Status[err]; err == nil || status != http.StatusAccepted && (status < 400 || status > 599) {
			faults = append(faults, fmt.Errorf("Config.Status maps %v to %d; want an error, and 202 or 400 to 599", err, status))
		}
	}
	return faults
}
