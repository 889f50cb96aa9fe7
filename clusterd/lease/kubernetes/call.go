package kubernetes

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"sync"
	"time"

	"github.com/pando-go/pando/clusterd/lease"
	"github.com/pando-go/pando/seedjoin/discovery/kubernetes"
)

// maxBody bounds an answer of the API server.
const maxBody = 256 << 10

// call makes one request about the Lease called name, or about all of the
// namespace for "". It returns the status of the answer, with an error unless that
// is a good one.
//
// A dead API server does not close its connections. So after half of the time that ctx leaves, a
// second try starts on another connection. The first goes on, since the server may only be slow. A
// request whose connection breaks is also retried, which is safe since it names the version that it
// changes. call honours Retry-After.
func (r *Register) call(ctx context.Context, method, name string, body, into *object) (code int, err error) {
	for {
		code, err = r.tryTwice(ctx, method, name, body, into)
		busy, ok := errors.AsType[*busyError](err)
		if !ok {
			return code, err
		}
		if end, ok := ctx.Deadline(); !ok || time.Until(end) <= busy.wait {
			return code, err
		}
		select {
		case <-time.After(busy.wait):
		case <-ctx.Done():
			return code, err
		}
	}
}

// busyError is a response with Retry-After.
type busyError struct {
	wait time.Duration
	error
}

// retryAfter reads Retry-After, which the API server gives in seconds.
func retryAfter(resp *http.Response) (wait time.Duration, ok bool) {
	seconds, err := strconv.ParseUint(resp.Header.Get("Retry-After"), 10, 16)
	return time.Duration(max(seconds, 1)) * time.Second, err == nil
}

// outcome is the result of one try.
type outcome struct {
	code   int
	object *object // nil if the caller wants none
	err    error
}

// unanswered reports whether the try timed out or its connection broke.
func (o outcome) unanswered() bool {
	return errors.Is(o.err, context.DeadlineExceeded) || errors.As(o.err, new(*url.Error))
}

// tryTwice is a hedged request: it returns the first answer to one of two tries.
func (r *Register) tryTwice(ctx context.Context, method, name string, body, into *object) (code int, err error) {
	end, ok := ctx.Deadline()
	if !ok {
		return r.try(ctx, method, name, body, into)
	}
	var tries sync.WaitGroup
	defer tries.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel() // closes the connection of the other try
	outcomes := make(chan outcome, 2)
	try := func() {
		var o outcome
		if into != nil {
			o.object = new(object)
		}
		o.code, o.err = r.try(ctx, method, name, body, o.object)
		outcomes <- o
	}
	tries.Go(try)
	var o outcome
	select {
	case o = <-outcomes:
		if o.unanswered() {
			return r.try(ctx, method, name, body, into)
		}
	case <-time.After(time.Until(end) / 2):
		tries.Go(try)
		o = <-outcomes
		if o.unanswered() {
			o = <-outcomes
		}
	}
	if into != nil {
		*into = *o.object
	}
	return o.code, o.err
}

func (r *Register) try(ctx context.Context, method, name string, body, into *object) (code int, err error) {
	request, err := r.newRequest(ctx, method, name, body)
	if err != nil {
		return 0, err
	}
	client, err := r.httpClient()
	if err != nil {
		return 0, err
	}
	resp, err := client.Do(request)
	if err != nil {
		return 0, err
	}
	defer resp.Body.Close()
	text, err := io.ReadAll(io.LimitReader(resp.Body, maxBody+1))
	switch {
	case err != nil:
		return resp.StatusCode, err
	case len(text) > maxBody:
		return resp.StatusCode, fmt.Errorf("%w: kubernetes: response exceeds %d bytes", lease.ErrBadRecord, maxBody)
	case resp.StatusCode == http.StatusTooManyRequests || resp.StatusCode == http.StatusServiceUnavailable:
		err := kubernetes.Refusal(resp.Status, text)
		if wait, ok := retryAfter(resp); ok {
			return resp.StatusCode, &busyError{wait, err}
		}
		return resp.StatusCode, err
	case resp.StatusCode == http.StatusForbidden:
		return resp.StatusCode, fmt.Errorf("%w: %w", errForbidden, kubernetes.Refusal(resp.Status, text))
	case resp.StatusCode/100 != 2:
		return resp.StatusCode, fmt.Errorf("kubernetes: %w", kubernetes.Refusal(resp.Status, text))
	case into == nil:
		return resp.StatusCode, nil
	}
	if err := json.Unmarshal(text, into); err != nil {
		return resp.StatusCode, fmt.Errorf("%w: kubernetes: %w", lease.ErrBadRecord, err)
	}
	return resp.StatusCode, nil
}

// newRequest builds an authenticated request.
func (r *Register) newRequest(ctx context.Context, method, name string, body *object) (*http.Request, error) {
	u, err := r.pod().Server()
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrConfig, err)
	}
	namespace := r.Namespace
	if namespace == "" {
		if namespace, err = r.pod().Secret("namespace"); err != nil {
			return nil, fmt.Errorf("kubernetes: %w", err)
		}
	}
	token, err := r.pod().Secret("token")
	if err != nil {
		return nil, fmt.Errorf("kubernetes: %w", err)
	}
	if r.Name == "" {
		return nil, fmt.Errorf("%w: Name is required", ErrConfig)
	}
	var payload io.Reader
	if body != nil {
		text, err := json.Marshal(body)
		if err != nil {
			return nil, err
		}
		payload = bytes.NewReader(text)
	}
	u = u.JoinPath("apis/coordination.k8s.io/v1/namespaces", namespace, "leases", name)
	request, err := http.NewRequestWithContext(ctx, method, u.String(), payload)
	if err != nil {
		return nil, err
	}
	request.Header.Set("Authorization", "Bearer "+token)
	request.Header.Set("Accept", "application/json")
	switch method {
	case http.MethodPost:
		request.Header.Set("Content-Type", "application/json")
	case http.MethodPatch: // fields that are not named stay as they are
		request.Header.Set("Content-Type", "application/merge-patch+json")
	}
	return request, nil
}

func (r *Register) pod() kubernetes.Pod {
	return kubernetes.Pod{API: r.API, Account: r.Account}
}

// httpClient returns a client that trusts the API server's authority, made anew when
// that changes.
func (r *Register) httpClient() (*http.Client, error) {
	ca, err := r.pod().Secret("ca.crt")
	if err != nil {
		return nil, fmt.Errorf("kubernetes: %w", err)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.client != nil && r.ca == ca {
		return r.client, nil
	}
	client, err := kubernetes.Client(ca)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrConfig, err)
	}
	if r.client != nil {
		r.client.CloseIdleConnections()
	}
	r.ca, r.client = ca, client
	return client, nil
}

// Close closes idle connections. The Register remains usable.
func (r *Register) Close() {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.client != nil {
		r.client.CloseIdleConnections()
	}
}
