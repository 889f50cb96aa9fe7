package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"regexp"
	"strconv"
	"strings"
	"sync"
)

// parseAddresses converts the value of -admin to one or more base URLs. Its error does not quote the value, which
// may have a misplaced password.
func parseAddresses(list string) ([]string, error) {
	addresses := strings.Split(cmp.Or(list, "127.0.0.1:7080"), ",")
	if u, err := url.Parse(list); err == nil && strings.Count(list, "://") == 1 && u.Host != "" && u.User != nil && !strings.Contains(u.Host, ",") {
		addresses = []string{list} // a proxy's password may contain commas
	}
	for i, address := range addresses {
		base, ok := baseURL(strings.TrimSpace(address))
		if !ok {
			return nil, usagef("-admin or $PANDO_ADMIN, entry %d: want an address such as 127.0.0.1:7080, or a URL with any password percent-encoded; separate several with commas", i+1)
		}
		addresses[i] = base
	}
	return addresses, nil
}

// baseURL converts a port, a host, a host with a port, or a URL to a URL.
func baseURL(address string) (base string, ok bool) {
	if address == "" {
		return "", false
	}
	if _, err := strconv.ParseUint(address, 10, 16); err == nil {
		address = "127.0.0.1:" + address
	}
	if !strings.Contains(address, "://") {
		if _, _, err := net.SplitHostPort(address); err != nil {
			address = net.JoinHostPort(strings.Trim(address, "[]"), "7080")
		}
		address = "http://" + address
	}
	u, err := url.Parse(address)
	if err != nil || strings.Contains(u.EscapedPath()+u.RawQuery+u.EscapedFragment(), "@") { // a part of a password would be the host
		return "", false
	}
	return strings.TrimSuffix(address, "/"), u.Host != "" && (u.Scheme == "http" || u.Scheme == "https")
}

var urlCredentials = regexp.MustCompile(`((?:http|postgres)\w*://)\S*@`)

// hidePasswords masks the credentials of the URLs in a message, with the user name, which may be a token.
func hidePasswords(text string) string { return urlCredentials.ReplaceAllString(text, "${1}***@") }

// ping checks that a node responds at all. A probe takes less than a second, while other requests
// may have to wait for the cluster. All later requests go to the same node, so a command is never
// sent twice.
func (c *client) ping(ctx context.Context) (err error) {
	switch {
	case c.reachable:
		return nil // requests may now be concurrent
	case len(c.candidates) < 2:
		_, err = c.probe(ctx, c.base, "/alive")
	default:
		if c.base, err = c.chooseNode(ctx); err == nil && c.base != c.candidates[0] {
			fmt.Fprintf(c.notices, "pandoctl: %s is not ready; using %s\n", hidePasswords(c.candidates[0]), hidePasswords(c.base))
		}
	}
	c.reachable = err == nil
	return err
}

// chooseNode returns the first candidate that is ready, or else the first that responds. It probes
// them concurrently, so that the timeouts of dead nodes do not add up.
func (c *client) chooseNode(ctx context.Context) (string, error) {
	type result struct {
		ready bool
		err   error
	}
	var probes sync.WaitGroup
	defer probes.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	results := make([]chan result, len(c.candidates))
	for i, base := range c.candidates {
		results[i] = make(chan result, 1)
		probes.Go(func() {
			ready, err := c.probe(ctx, base, "/ready")
			results[i] <- result{ready, err}
		})
	}
	var responding string
	var failures []error
	for i, base := range c.candidates {
		switch r := <-results[i]; {
		case r.ready, errors.Is(r.err, errInterrupted):
			return base, r.err
		case r.err == nil:
			responding = cmp.Or(responding, base)
		default:
			failures = append(failures, r.err)
		}
	}
	if responding == "" {
		return c.candidates[0], errors.Join(failures...)
	}
	return responding, nil
}

// probe reports whether a health probe passes. It returns an error if there is no response.
func (c *client) probe(ctx context.Context, base, path string) (bool, error) {
	ctx, cancel := context.WithTimeout(ctx, pingTimeout)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, base+path, nil)
	if err != nil {
		return false, err
	}
	resp, err := c.send(req)
	if errors.Is(err, context.DeadlineExceeded) {
		return false, &unavailableError{fmt.Errorf("%s did not respond within %v; check that this is the admin address, not the address for clients or other nodes", base, pingTimeout)}
	}
	if err != nil {
		return false, err
	}
	resp.Body.Close()
	return resp.StatusCode == http.StatusOK, nil
}
