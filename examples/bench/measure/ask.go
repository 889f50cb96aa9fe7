package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/examples/bench/measure/quantile"
	"github.com/pando-go/pando/examples/internal/cli"
	"github.com/pando-go/pando/examples/internal/launcher"
	"github.com/pando-go/pando/remote"
)

const askAbout = `ask prints the latency of asks to an actor in another process, one at a time, over loopback.
With a pause, each ask finds both processes asleep, so busy-polling does not help.

Example:
  measure ask -pause 1ms
`

// echoEnv is set in the process that replies.
const echoEnv = "PANDO_ASK_ECHO"

type sequenceNumber = *wrapperspb.Int64Value

// remoteAsk holds the command's flags.
type remoteAsk struct {
	n     int
	pause time.Duration
}

func askMain(ctx context.Context, args []string, out, errs io.Writer) error {
	var o remoteAsk
	f := cli.Flags("measure ask", askAbout, errs)
	f.IntVar(&o.n, "n", 5000, "number of asks")
	f.DurationVar(&o.pause, "pause", time.Millisecond, "time between a reply and the next ask")
	if err := cli.Parse(f, args, "n"); err != nil {
		return err
	}
	self, err := startNode("ask", remote.Config{Expose: []string{"echo"}})
	if err != nil {
		return err
	}
	defer self.close()
	if os.Getenv(echoEnv) != "" {
		return serveEcho(self, out)
	}
	other, err := launcher.StartPart(ctx, echoEnv, true, errs)
	if err != nil {
		return err
	}
	defer other.End()
	if !other.Lines.Scan() {
		return errors.New("the other node did not start")
	}
	echo, err := actor.ParseRef[sequenceNumber](self.System, "pando://ask@"+other.Lines.Text()+"/echo")
	if err != nil {
		return err
	}
	return o.measure(ctx, echo, out)
}

// serveEcho replies to asks until the parent process ends.
func serveEcho(self *node, out io.Writer) error {
	echo := actor.Func(func(c *actor.Context[sequenceNumber], m sequenceNumber) error {
		c.Reply(m)
		return nil
	})
	if _, err := actor.Spawn(self.System, "echo", echo); err != nil {
		return err
	}
	fmt.Fprintln(out, self.Address())
	_, err := io.Copy(io.Discard, os.Stdin)
	return err
}

func (o remoteAsk) measure(ctx context.Context, echo actor.Ref[sequenceNumber], out io.Writer) error {
	const warmUp = 100
	var took []time.Duration
	for i := range int64(warmUp + o.n) {
		sent := time.Now()
		reply, err := actor.Ask[sequenceNumber](ctx, echo.With(wrapperspb.Int64(i)).Within(time.Minute))
		took = append(took, time.Since(sent))
		if err != nil {
			return err
		}
		if reply.GetValue() != i {
			return fmt.Errorf("ask %d got the reply to ask %d", i, reply.GetValue())
		}
		if err := pause(ctx, o.pause); err != nil {
			return err
		}
	}
	at := func(q float64) time.Duration { return quantile.Of(took[warmUp:], q).Round(time.Microsecond) }
	fmt.Fprintf(out, "%d asks with a pause of %v: p50 %v, p90 %v, p99 %v\n", o.n, o.pause, at(.5), at(.9), at(.99))
	return nil
}
