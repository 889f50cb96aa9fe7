package pgtest

import (
	"net/url"
	"strings"
	"testing"
)

// ParseURL parses the URL of a database, and adds the default port.
func ParseURL(t testing.TB, s string) *url.URL {
	t.Helper()
	u, err := url.Parse(s)
	location, _, _ := strings.Cut(s, "?")
	if err != nil || u.Hostname() == "" || strings.Count(location, "@") > 1 { // errors would quote part of the password as the host
		t.Fatal("postgrestest: the URL must have the form postgres://user:password@host:port/database")
	}
	if u.Port() == "" {
		u.Host += ":5432"
	}
	return u
}

// Redirect returns u with another address, which is reached without TLS.
func Redirect(u url.URL, address string) string {
	q := u.Query()
	q.Set("sslmode", "disable")
	u.Host, u.RawQuery = address, q.Encode()
	return u.String()
}
