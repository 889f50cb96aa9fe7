//go:build linux

package main

import (
	"context"
	"errors"
	"io"
	"log"
	"os"
	"os/signal"
	"strings"
	"syscall"

	"github.com/pando-go/pando/examples/internal/cli"
)

func main() {
	log.SetFlags(log.Ltime)
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM, syscall.SIGHUP)
	signal.Ignore(syscall.SIGPIPE) // a closed output must not prevent the cleanup
	err := run(ctx, os.Args[1:], os.Stdout, os.Stderr)
	if err != nil && ctx.Err() != nil {
		err = errors.New("interrupted")
	}
	stop()
	os.Exit(cli.Report("durablebench", err, os.Stderr))
}

func run(ctx context.Context, args []string, stdout, stderr io.Writer) error {
	if len(args) == 6 && args[0] == nodeCommand {
		sp, err := parseSpec(args[1])
		if err != nil {
			return err
		}
		return runNode(ctx, sp, args[2], args[3], args[4], strings.Split(args[5], ","))
	}
	if len(args) == 3 && args[0] == appCommand {
		return runApplication(ctx, args[1], args[2])
	}
	o, err := parseOptions(args, stderr)
	if err != nil {
		return err
	}
	if o.profiles != "" {
		if err := os.MkdirAll(o.profiles, 0o755); err != nil {
			return err
		}
	}
	if o.growth {
		return measureGrowth(ctx, o, stdout)
	}
	return compare(ctx, o, stdout)
}
