package connpool

import (
	"cmp"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"regexp"
	"slices"
	"strings"
	"syscall"

	"github.com/jackc/pgx/v5/pgconn"
)

// connectError replaces the text of a [pgconn.ConnectError]. A typo in a URL can put the password into any
// setting, and pgx, the resolver and the server all quote settings. The text therefore has only constants,
// SQLSTATE codes and IP addresses.
type connectError struct {
	text  string
	cause error
}

func (e connectError) Error() string { return e.text }
func (e connectError) Unwrap() error { return e.cause }

// hideSettings makes a failure to connect a [connectError], which names each address and each reason once.
// Other errors are returned unchanged.
func hideSettings(err error) error {
	e, ok := errors.AsType[*pgconn.ConnectError](err)
	if !ok {
		return err
	}
	var addresses, reasons []string
	for _, attempt := range attempts(e) {
		if op, ok := errors.AsType[*net.OpError](attempt); ok {
			if to, ok := op.Addr.(*net.TCPAddr); ok {
				addresses = appendUnique(addresses, to.IP.String())
			}
		}
		reasons = appendUnique(reasons, describeAttempt(attempt))
	}
	if len(reasons) > 1 { // sslmode=prefer has tried again without TLS
		reasons = slices.DeleteFunc(reasons, func(reason string) bool { return reason == noTLS })
	}
	server := cmp.Or(strings.Join(addresses, " or "), "the database")
	return connectError{"cannot connect to " + server + ": " + strings.Join(reasons, "; "), err}
}

// attempts returns the errors that pgx has joined, one for each address and TLS mode.
func attempts(err error) []error {
	for inner := err; inner != nil; inner = errors.Unwrap(inner) {
		if joined, ok := inner.(interface{ Unwrap() []error }); ok {
			return joined.Unwrap()
		}
	}
	return []error{err}
}

const noTLS = "it does not offer TLS"

// refusals has the usual causes of a refusal by SQLSTATE.
var refusals = map[string]string{
	"28P01": "wrong user name or password",
	"28000": "the user does not exist or may not log in, or pg_hba.conf does not admit this connection",
	"3D000": "the database does not exist",
	"42501": "the user lacks the privilege to connect, or to set a parameter",
	"42704": "the URL has an unknown parameter",
	"22023": "a parameter in the URL has an invalid value",
	"53300": "the server has too many connections",
	"57P03": "the server is starting or stopping",
	"08P01": "a connection pooler may not know the user, the database or a parameter, or the password is wrong; its log has the reason",
}

func describeAttempt(err error) string {
	if refusal, ok := errors.AsType[*pgconn.PgError](err); ok {
		return fmt.Sprintf("%s (SQLSTATE %.5s)", describeRefusal(refusal), refusal.Code)
	}
	var errno syscall.Errno
	switch {
	case errors.Is(err, pgconn.ErrReadOnlyConnection), errors.Is(err, pgconn.ErrStandbyConnection):
		return "it is a standby or read-only; wait for a failover, or add the primary to the URL"
	case errors.Is(err, pgconn.ErrReadWriteConnection), errors.Is(err, pgconn.ErrPrimaryConnection):
		return "it is a primary, but target_session_attrs asks for a standby; use read-write"
	case errors.As(err, new(*net.DNSError)):
		return "its host name cannot be resolved; check the name, and percent-encode special characters in the password"
	case isTimeout(err):
		return "it did not respond in time"
	case errors.Is(err, syscall.ENOENT):
		return "its Unix socket does not exist; check the host and the port"
	case errors.As(err, &errno):
		return errno.Error()
	case errors.As(err, new(*tls.CertificateVerificationError)):
		return "its certificate is expired, for another host, or not from a CA in sslrootcert"
	case strings.HasSuffix(err.Error(), "server refused TLS connection"): // pgx has no sentinel for it
		return noTLS
	}
	return "the connection ended during the handshake; check the port, sslmode, sslrootcert and channel_binding"
}

// describeRefusal also reads the message, because PgBouncer has one SQLSTATE for most of its refusals.
func describeRefusal(refusal *pgconn.PgError) string {
	if refusal.Code == "08P01" && poolerFull.MatchString(refusal.Message) {
		return "the connection pooler has too many connections; its log names the limit, such as max_client_conn"
	}
	return cmp.Or(refusals[refusal.Code], "the server has refused, and its log has the reason")
}

// poolerFull matches the names of PgBouncer's limits.
var poolerFull = regexp.MustCompile(`\((max_client_conn|max_(db|user)_client_connections)\)`)

func appendUnique(list []string, s string) []string {
	if slices.Contains(list, s) {
		return list
	}
	return append(list, s)
}
