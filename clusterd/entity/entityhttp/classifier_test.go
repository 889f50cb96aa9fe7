package entityhttp

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/pando-go/pando/clusterd/entity"
)

func TestWithheldCausesAreLogged(t *testing.T) {
	disconnected, cancel := context.WithCancel(t.Context())
	cancel()
	for _, c := range []struct {
		ctx    context.Context
		err    error
		logged bool
	}{
		{t.Context(), io.EOF, true},
		{t.Context(), entity.ErrRetryable, true},
		{t.Context(), entity.ErrUnknownOutcome, true},
		{t.Context(), entity.ErrKeyReused, false},
		{t.Context(), identifyError{&net.DNSError{}}, true},
		{t.Context(), identifyError{io.EOF}, false},
		{disconnected, entity.ErrUnknownOutcome, false},
	} {
		var log strings.Builder
		r := httptest.NewRequestWithContext(c.ctx, "POST", "/", nil)
		newClassifier(nil, slog.New(slog.NewTextHandler(&log, nil))).classify(r, fmt.Errorf("the cause: %w", c.err))
		if strings.Contains(log.String(), "the cause") != c.logged {
			t.Errorf("%v: got the log %q, want logged = %v", c.err, &log, c.logged)
		}
	}
}
