package kubernetes

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strconv"

	"github.com/pando-go/pando/seedjoin/discovery"
)

const (
	pageSize = 100     // slices in one answer
	maxPages = 64      // of one list
	maxBody  = 4 << 20 // bytes of one answer
)

// Source is a [discovery.Source] that lists the endpoints of one service.
type Source struct {
	// Service is the name of the service. Either Service or Selector is required.
	Service string
	// Selector is a label selector for EndpointSlices, used instead of Service.
	Selector string
	// Port is the name of the service port. If empty, the only port or the unnamed port is used.
	Port string
	// Namespace is the service's namespace. The default is the pod's own.
	Namespace string
	// API is the URL of the API server. By default it is derived from KUBERNETES_SERVICE_HOST and
	// KUBERNETES_SERVICE_PORT.
	API string
	// Account is the directory that contains token, ca.crt and namespace. The default is the
	// constant [Account].
	Account string
}

var _ discovery.Source = (*Source)(nil)

// errExpired tells that the API server has forgotten the list that is being paged.
var errExpired = errors.New("kubernetes: the list has expired")

// Discover lists the endpoints. It returns [discovery.ErrConfig] if there are pods but none of them
// has the configured port.
func (s *Source) Discover(ctx context.Context) ([]string, error) {
	base, err := s.listURL()
	if err != nil {
		return nil, err
	}
	client, err := s.client()
	if err != nil {
		return nil, err
	}
	defer client.CloseIdleConnections()
	list, err := s.listAll(ctx, client, base)
	if errors.Is(err, errExpired) { // it changed much while it was read: once more from its head
		list, err = s.listAll(ctx, client, base)
	}
	if err != nil {
		return nil, fmt.Errorf("discovery: kubernetes: %w", err)
	}
	return list, nil
}

// listURL returns the URL of the first page. It checks for a pod first: outside of one there is no
// service account either.
func (s *Source) listURL() (*url.URL, error) {
	u, err := s.pod().Server()
	if err != nil {
		return nil, fmt.Errorf("%w: kubernetes: %w; outside Kubernetes, use Seeds instead of Discovery", discovery.ErrConfig, err)
	}
	namespace := s.Namespace
	if namespace == "" {
		if namespace, err = s.pod().Secret("namespace"); err != nil {
			return nil, fmt.Errorf("discovery: kubernetes: %w", err)
		}
	}
	selector := s.Selector
	if selector == "" && s.Service != "" {
		selector = "kubernetes.io/service-name=" + s.Service
	}
	if selector == "" {
		return nil, fmt.Errorf("%w: kubernetes: Service or Selector is required", discovery.ErrConfig)
	}
	u = u.JoinPath("apis/discovery.k8s.io/v1/namespaces", namespace, "endpointslices")
	u.RawQuery = url.Values{"labelSelector": {selector}, "limit": {strconv.Itoa(pageSize)}}.Encode()
	return u, nil
}

func (s *Source) pod() Pod { return Pod{API: s.API, Account: s.Account} }

// client trusts the authority of the service account.
func (s *Source) client() (*http.Client, error) {
	ca, err := s.pod().Secret("ca.crt")
	if err != nil {
		return nil, fmt.Errorf("discovery: kubernetes: %w", err)
	}
	client, err := Client(ca)
	if err != nil {
		return nil, fmt.Errorf("%w: kubernetes: %w", discovery.ErrConfig, err)
	}
	return client, nil
}

// listAll reads the whole list.
func (s *Source) listAll(ctx context.Context, client *http.Client, base *url.URL) ([]string, error) {
	var list, others []string // others are the ports of a slice that has pods, and not this port
	next := ""
	for range maxPages {
		u := *base
		if next != "" {
			q := u.Query()
			q.Set("continue", next)
			u.RawQuery = q.Encode()
		}
		page, err := s.getPage(ctx, client, u.String())
		if err != nil {
			return nil, err
		}
		for _, item := range page.Items {
			list = item.appendAddresses(list, s.Port)
			if _, ok := item.port(s.Port); !ok && len(item.Endpoints) > 0 {
				others = item.portNames()
			}
		}
		next = page.Metadata.Continue
		if next != "" {
			continue
		}
		if len(list) == 0 && others != nil {
			return nil, fmt.Errorf("%w: Port %q: want the name of one of the service's ports, %.64q", discovery.ErrConfig, s.Port, others)
		}
		return discovery.OneFamily(list), nil
	}
	return nil, fmt.Errorf("%w: more than %d pages", discovery.ErrBadList, maxPages)
}

// getPage makes one request.
func (s *Source) getPage(ctx context.Context, client *http.Client, address string) (*endpointSliceList, error) {
	token, err := s.pod().Secret("token")
	if err != nil {
		return nil, err
	}
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, address, nil)
	if err != nil {
		return nil, err
	}
	r.Header.Set("Authorization", "Bearer "+token)
	r.Header.Set("Accept", "application/json")
	resp, err := client.Do(r)
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(io.LimitReader(resp.Body, maxBody+1))
	switch {
	case err != nil:
		return nil, err
	case resp.StatusCode == http.StatusGone:
		return nil, errExpired
	case resp.StatusCode != http.StatusOK:
		return nil, Refusal(resp.Status, body)
	case len(body) > maxBody:
		return nil, fmt.Errorf("%w: more than %d bytes", discovery.ErrBadList, maxBody)
	}
	page := new(endpointSliceList)
	if err := json.Unmarshal(body, page); err != nil {
		return nil, fmt.Errorf("%w: %w", discovery.ErrBadList, err)
	}
	return page, nil
}
