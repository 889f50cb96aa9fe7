package main

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/url"
	"strings"
	"time"

	"github.com/pando-go/pando/clusterd/admin"
)

// stream is an answer that may take any time, as long as it goes on. A node that is held
// still keeps its connections open, so only silence shows that it is gone.
type stream struct {
	body    io.ReadCloser
	silence *time.Timer     // runs while the node is waited for
	ctx     context.Context // of the request
	cancel  context.CancelCauseFunc
}

// stream sends a request. The answer is the caller's to close.
func (c *client) stream(ctx context.Context, method, path string, values url.Values) (*stream, error) {
	ctx, cancel := context.WithCancelCause(ctx)
	silence := time.AfterFunc(patience, func() {
		cancel(&silentError{fmt.Errorf("%s has sent nothing for %v", c.base, patience)})
	})
	defer silence.Stop()
	body, err := c.open(ctx, method, path, values)
	if err != nil {
		cancel(nil)
		return nil, err
	}
	return &stream{body, silence, ctx, cancel}, nil
}

// Read implements io.Reader.
func (s *stream) Read(b []byte) (int, error) {
	s.silence.Reset(patience)
	defer s.silence.Stop()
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

// events reads the answer to GET /events. The node sends a comment when nothing happens.
type events struct{ lines *bufio.Scanner }

func eventsOf(r io.Reader) events {
	lines := bufio.NewScanner(r)
	lines.Buffer(nil, maxAnswer)
	return events{lines}
}

// next returns an event, and its JSON.
func (s events) next() (e admin.Event, data string, err error) {
	for s.lines.Scan() {
		data, ok := strings.CutPrefix(s.lines.Text(), "data: ")
		if !ok {
			continue
		}
		if err := json.Unmarshal([]byte(data), &e); err != nil {
			return e, "", &silentError{fmt.Errorf("not an event: %w", err)}
		}
		return e, data, nil
	}
	if err := s.lines.Err(); errors.As(err, new(*silentError)) || errors.Is(err, errNotRemoved) {
		return e, "", err
	}
	return e, "", &silentError{errors.Join(errors.New("the node that was asked has ended"), s.lines.Err())}
}
