package main

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptrace"
	"net/textproto"
	"net/url"
	"strings"
	"time"

	"github.com/pando-go/pando/clusterd/internal/operations/inspect/adminapi"
)

// stream is a response body with an idle timeout and no deadline. A paused node keeps its
// connections open, so only the timeout detects it.
type stream struct {
	body      io.ReadCloser
	header    http.Header
	idleTimer *time.Timer     // runs during Read
	ctx       context.Context // of the request
	cancel    context.CancelCauseFunc
}

// stream sends a request. The caller must close the result.
func (c *client) stream(ctx context.Context, method, path string, values url.Values) (*stream, error) {
	ctx, cancel := context.WithCancelCause(ctx)
	silence := time.AfterFunc(responseTimeout, func() {
		cancel(&unavailableError{fmt.Errorf("%s has sent nothing for %v", c.base, responseTimeout)})
	})
	defer silence.Stop()
	ctx = httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{Got1xxResponse: func(int, textproto.MIMEHeader) error {
		silence.Reset(responseTimeout) // the node is still preparing its response
		return nil
	}})
	resp, err := c.open(ctx, method, path, values)
	if err != nil {
		cancel(nil)
		return nil, err
	}
	return &stream{resp.Body, resp.Header, silence, ctx, cancel}, nil
}

// Read implements io.Reader.
func (s *stream) Read(b []byte) (int, error) {
	s.idleTimer.Reset(responseTimeout)
	defer s.idleTimer.Stop()
	n, err := s.body.Read(b)
	if err != nil && s.ctx.Err() != nil { // the node may end its answer properly as the request is cancelled
		err = context.Cause(s.ctx)
	}
	return n, err
}

// Close implements io.Closer.
func (s *stream) Close() error {
	defer s.cancel(nil)
	return s.body.Close()
}

// eventReader reads the answer to GET /events. The node sends a comment when nothing happens.
type eventReader struct{ lines *bufio.Scanner }

func newEventReader(r io.Reader) eventReader {
	lines := bufio.NewScanner(r)
	lines.Buffer(nil, maxResponseBytes)
	return eventReader{lines}
}

// next returns an event, and its JSON.
func (s eventReader) next() (e adminapi.Event, data string, err error) {
	for s.lines.Scan() {
		data, ok := strings.CutPrefix(s.lines.Text(), "data: ")
		if !ok {
			continue
		}
		if err := json.Unmarshal([]byte(data), &e); err != nil {
			return e, "", &unavailableError{fmt.Errorf("malformed event: %w", err)}
		}
		return e, data, nil
	}
	if err := s.lines.Err(); errors.As(err, new(*unavailableError)) || errors.Is(err, errNotRemoved) {
		return e, "", err
	}
	return e, "", &unavailableError{errors.Join(errors.New("the queried node has stopped"), s.lines.Err())}
}
