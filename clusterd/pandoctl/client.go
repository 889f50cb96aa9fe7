package main

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"strings"
	"time"
	"unicode"

	"github.com/pando-go/pando/remote/wholefile"
)

// Limits of requests. In a stream, responseTimeout bounds each wait for more data.
const (
	pingTimeout      = 3 * time.Second
	responseTimeout  = 30 * time.Second
	maxResponseBytes = 64 << 20
)

// client calls the admin service of one node.
type client struct {
	http      *http.Client
	base      string
	token     string
	reachable bool // a ping has succeeded

	authorizeQueries bool // queries carry the token too

	candidates []string  // the URLs from which ping chooses base
	notices    io.Writer // reports that the first candidate was skipped
}

func (p *program) client(o options) (*client, error) {
	bases, err := parseAddresses(o.admin)
	if err != nil {
		return nil, err
	}
	c := &client{http: &http.Client{Transport: p.transport}, base: bases[0], candidates: bases, notices: p.errs, token: strings.TrimSpace(p.env("PANDO_TOKEN"))}
	if o.tokenFile != "" {
		content, err := os.ReadFile(o.tokenFile)
		if err != nil {
			return nil, usagef("-token-file: cannot read the file: %s", errors.Unwrap(err)) // without its name, which may be the token
		}
		text, err := wholefile.Text(content)
		if err != nil {
			return nil, usagef("-token-file: %s", err)
		}
		c.token = strings.TrimSpace(text)
	}
	if o.ca != "" {
		content, err := os.ReadFile(o.ca)
		if err != nil {
			return nil, usagef("-ca: %s", err)
		}
		text, err := wholefile.Text(content)
		if err != nil {
			return nil, usagef("-ca %s: %s", o.ca, err)
		}
		roots := x509.NewCertPool()
		if !roots.AppendCertsFromPEM([]byte(text)) {
			return nil, usagef("-ca %s: the file contains no certificate", o.ca)
		}
		p.transport.TLSClientConfig = &tls.Config{RootCAs: roots}
	}
	return c, nil
}

var errInterrupted = errors.New("interrupted")

// unavailableError means that no admin service responds. The exit code is 3.
type unavailableError struct{ error }

func (e *unavailableError) Unwrap() error { return e.error }

func (c *client) send(req *http.Request) (*http.Response, error) {
	resp, err := c.http.Do(req)
	switch {
	case err == nil:
		return resp, nil
	case errors.Is(err, context.Canceled):
		return nil, errInterrupted
	case !c.reachable:
		err = fmt.Errorf("%w; check that the program serves the admin API at this address", err)
	case req.Method == http.MethodPost:
		err = fmt.Errorf("%w: the node stopped responding, and the command may have been carried out", err)
	default:
		err = fmt.Errorf("%w: the node stopped responding", err)
	}
	return nil, &unavailableError{err}
}

// open sends a request and returns the response, whose body the caller must close.
func (c *client) open(ctx context.Context, method, path string, values url.Values) (*http.Response, error) {
	if err := c.ping(ctx); err != nil {
		return nil, err
	}
	var body io.Reader
	if method == http.MethodPost {
		body = strings.NewReader(values.Encode())
	} else if len(values) > 0 {
		path += "?" + values.Encode()
	}
	req, err := http.NewRequestWithContext(ctx, method, c.base+path, body)
	if err != nil {
		return nil, err
	}
	if method == http.MethodPost || c.authorizeQueries && c.token != "" {
		if strings.ContainsFunc(c.token, unicode.IsControl) {
			return nil, usagef("invalid token in $PANDO_TOKEN or -token-file: it must be a single line of text")
		}
		req.Header.Set("Content-Type", "application/x-www-form-urlencoded")
		req.Header.Set("Authorization", "Bearer "+c.token)
	}
	resp, err := c.send(req)
	if err != nil {
		return nil, err
	}
	if resp.StatusCode != http.StatusOK {
		defer resp.Body.Close()
		return nil, c.responseError(resp, path)
	}
	return resp, nil
}

// notAdminError is the error for a 200 that lacks what every admin service sends. Other servers, and
// login pages of proxies, may answer any request with 200.
func (c *client) notAdminError(path string) error {
	return &unavailableError{fmt.Errorf("%s sent an unexpected response to %s: is it an admin service?", c.base, path)}
}

// refusedError is an error that an admin service has sent.
type refusedError struct {
	text   string
	status int
}

func (e *refusedError) Error() string { return e.text }

// refusedWith reports whether an admin service has sent err with an HTTP status.
func refusedWith(err error, status int) bool {
	refused, ok := errors.AsType[*refusedError](err)
	return ok && refused.status == status
}

// responseError converts a response other than 200 to an error.
func (c *client) responseError(resp *http.Response, path string) error {
	text, err := io.ReadAll(io.LimitReader(resp.Body, maxResponseBytes))
	var refused struct{ Error string }
	switch {
	case err != nil || json.Unmarshal(text, &refused) != nil || refused.Error == "":
		return &unavailableError{fmt.Errorf("%s responded with %s to %s, %.80q: is it an admin service of this release?", c.base, resp.Status, path, text)}
	case resp.Header.Get("Pando-Starting") != "":
		return &unavailableError{errors.New(refused.Error)}
	case resp.StatusCode != http.StatusUnauthorized:
		return &refusedError{refused.Error, resp.StatusCode}
	case c.token == "":
		return errors.New("this command requires the node's token: set $PANDO_TOKEN or use -token-file")
	case strings.Trim(c.token, `"',`) != c.token:
		return errors.New("the target node rejected the token from $PANDO_TOKEN or -token-file, which begins or ends with a quote or a comma")
	}
	return errors.New("the target node rejected the token from $PANDO_TOKEN or -token-file")
}

// fetchJSON decodes a whole response into v, and also returns its text.
func (c *client) fetchJSON(ctx context.Context, method, path string, values url.Values, v any) (text []byte, err error) {
	ctx, cancel := context.WithTimeout(ctx, responseTimeout)
	defer cancel()
	resp, err := c.open(ctx, method, path, values)
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close()
	if text, err = io.ReadAll(io.LimitReader(resp.Body, maxResponseBytes)); err == nil {
		err = json.Unmarshal(text, v)
	}
	if errors.Is(err, context.Canceled) {
		return nil, errInterrupted
	}
	if err != nil && method == http.MethodPost {
		err = fmt.Errorf("%w: the command may have been carried out", err)
	}
	if err != nil {
		return nil, &unavailableError{fmt.Errorf("the response from %s is truncated or malformed: %w", c.base, err)}
	}
	return text, nil
}
