// Package httpjson discovers contact points with an HTTP GET request. The response is a JSON array
// of addresses, or an object that contains one.
//
//	src := httpjson.Source{URL: "https://config.example/pando/contacts"}
//
// The response body is ["10.0.0.1:7000", "10.0.0.2:7000"] or {"addresses": […]}.
//
// A Source is safe for concurrent use. It does not cache responses, and leaves validation of the
// addresses to discovery.Watch.
package httpjson

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"

	"github.com/pando-go/pando/remote/wholefile"
	"github.com/pando-go/pando/seedjoin/discovery"
)

// maxBody bounds an answer.
const maxBody = 1 << 20

// Source is a [discovery.Source] that fetches addresses from a URL.
type Source struct {
	URL    string       // required; errors show only its host and port
	Header http.Header  // optional request headers, such as Authorization
	Client *http.Client // if nil, http.DefaultClient is used
}

var _ discovery.Source = Source{}

// Discover fetches the list from the server.
func (s Source) Discover(ctx context.Context) ([]string, error) {
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, s.URL, nil)
	if err != nil || r.URL.Host == "" {
		return nil, fmt.Errorf("%w: URL: want http://HOST/PATH or https://HOST/PATH, with any password percent-encoded", discovery.ErrConfig)
	}
	shown := r.URL.Host // the other parts may have credentials
	if s.Header != nil {
		r.Header = s.Header.Clone()
	}
	resp, err := cmp.Or(s.Client, http.DefaultClient).Do(r)
	if failed, ok := errors.AsType[*url.Error](err); ok {
		err = failed.Err // without the URL
	}
	if err != nil {
		return nil, fmt.Errorf("discovery: GET %s: %w", shown, err)
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(io.LimitReader(resp.Body, maxBody+1))
	switch {
	case err != nil:
		return nil, fmt.Errorf("discovery: GET %s: %w", shown, err)
	case resp.StatusCode != http.StatusOK:
		return nil, fmt.Errorf("discovery: GET %s: %s", shown, resp.Status)
	case len(body) > maxBody:
		return nil, fmt.Errorf("%w: GET %s: more than %d bytes", discovery.ErrBadList, shown, maxBody)
	}
	list, err := parse(body)
	if err != nil {
		return nil, fmt.Errorf("%w: GET %s: %w", discovery.ErrBadList, shown, err)
	}
	return list, nil
}

// parse reads either form.
func parse(content []byte) ([]string, error) {
	text, err := wholefile.Text(content)
	if err != nil {
		return nil, err
	}
	body := []byte(text)
	var list []string
	if json.Unmarshal(body, &list) == nil {
		return list, nil
	}
	var object struct {
		Addresses *[]string `json:"addresses"`
	}
	if err := json.Unmarshal(body, &object); err != nil {
		return nil, err
	}
	if object.Addresses == nil {
		return nil, fmt.Errorf(`neither a list nor an object with "addresses"`)
	}
	return *object.Addresses, nil
}
