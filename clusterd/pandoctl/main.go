// Pandoctl administers a running cluster from a terminal. It calls the admin service of any node,
// which a program starts with package clusterd/admin.
//
//	pandoctl status
//	pandoctl why 10.0.0.3:7001
//	pandoctl leave 10.0.0.3:7001 -dry-run
//
// Exit codes: 0 success, 1 refused or failed, 2 usage error, 3 node unavailable.
// status, nodes and projections also exit with 1 if they find a problem that needs an operator.
package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/signal"
	"strings"
	"syscall"
)

func main() {
	ctx, release := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer release()
	p := &program{in: os.Stdin, out: os.Stdout, errs: os.Stderr, env: os.Getenv, transport: http.DefaultTransport.(*http.Transport).Clone()}
	os.Exit(p.run(ctx, os.Args[1:]))
}

// program holds the input, outputs, environment and transport of a run. Tests replace them.
type program struct {
	in        io.Reader
	out, errs io.Writer
	env       func(string) string
	transport *http.Transport
}

// usageError is a mistake in how pandoctl was called.
type usageError struct{ error }

func usagef(format string, args ...any) error { return &usageError{fmt.Errorf(format, args...)} }

func (p *program) run(ctx context.Context, args []string) (code int) {
	err := p.dispatch(ctx, args)
	if err == nil {
		return 0
	}
	for line := range strings.SplitSeq(err.Error(), "\n") {
		fmt.Fprintf(p.errs, "pandoctl: %s\n", sanitize(hidePasswords(line)))
	}
	switch {
	case errors.As(err, new(*usageError)):
		return 2
	case errors.As(err, new(*unavailableError)):
		return 3
	}
	return 1
}
