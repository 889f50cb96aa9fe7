package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"time"
)

func main() {
	asChild()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	exit(mainErr(ctx, os.Args[1:], os.Stdout, os.Stderr))
}

// asChild runs the job and exits if this process is a child.
func asChild() {
	if text, ok := os.LookupEnv(farEnv); ok { // first, since the far side also inherits childEnv
		exit(farMain(text, os.Stdin, os.Stdout))
	}
	if text, ok := os.LookupEnv(childEnv); ok {
		exit(child(text, os.Stdout))
	}
}

func exit(err error) {
	switch {
	case errors.Is(err, flag.ErrHelp):
		os.Exit(2)
	case err != nil:
		fmt.Fprintln(os.Stderr, "peerbench:", err)
		os.Exit(1)
	}
	os.Exit(0)
}

// mainErr is the whole program.
func mainErr(ctx context.Context, args []string, out, errs io.Writer) error {
	o, err := parse(args, errs)
	if err != nil {
		return err
	}
	if err := o.into.check(); err != nil {
		return err
	}
	b := o.bench
	b.machine = machine()
	b.measure, b.progress = spawnChild(o.limit), errs
	got, stopped := b.rounds(ctx)
	if len(got) == 0 {
		return stopped
	}
	tables, page := "", ""
	switch r := (report{b, got}); {
	case o.remote != nil:
		between := remoteReport{r, o.remote}
		tables, page = between.String(), between.summary()
	case r.measures(clusterWorkload):
		tables, page = clusterReport{r}.String(), clusterReport{r}.summary()
	default:
		tables, page = r.String(), r.summary()
	}
	if _, err := io.WriteString(out, tables); err != nil {
		return err
	}
	if stopped != nil {
		return stopped
	}
	if err := o.into.replace(page); err != nil {
		return err
	}
	return failures(got)
}

// failures returns an error if a measurement of Pando failed. Failures of peers only show in the
// table.
func failures(got results) error {
	n := 0
	for k, s := range got { // order: a sum
		if k.peer == ours || k.peer == oursTLS || k.peer == oursNoPoll || k.peer == oursPlain {
			n += s.failed()
		}
	}
	if n > 0 {
		return fmt.Errorf("%d measurements of %s failed", n, ours)
	}
	return nil
}

// options holds the flags.
type options struct {
	bench
	remote []remoteLine // not empty: what is measured is between two processes
	limit  time.Duration
	into   page
}

// parse reads the command line. Its errors name the flag.
func parse(args []string, errs io.Writer) (options, error) {
	o := options{plan: defaultPlan(), into: page{begin: pageBegin, end: pageEnd}}
	fs := flag.NewFlagSet("peerbench", flag.ContinueOnError)
	fs.SetOutput(errs)
	fs.IntVar(&o.runs, "runs", 9, "number of rounds; the tables show the median")
	fs.IntVar(&o.idleRuns, "idleruns", 1, "number of rounds that also measure idle actors, which takes minutes and varies little")
	fs.DurationVar(&o.plan.For, "d", o.plan.For, "how long each measurement lasts")
	fs.IntVar(&o.plan.Idle, "n", o.plan.Idle, "number of idle actors")
	fs.IntVar(&o.plan.Parked, "parked", 0, "number of idle goroutines to keep during measurements, simulating a server's connections")
	fs.StringVar(&o.plan.Profile, "profile", "", "write a CPU profile of each process of a remote measurement to this directory")
	fs.DurationVar(&o.limit, "limit", 20*time.Minute, "timeout for one measurement")
	fs.StringVar(&o.into.path, "into", "", "also write the tables to this file, between its peerbench markers")
	only := fs.String("only", names(workloads(), workload.id), "workloads to measure; remote selects all remote workloads, and cluster those on three nodes; the three groups cannot be mixed")
	among := fs.String("peers", names(peers(), peer.id), "runtimes to measure; pando is always included")
	if err := fs.Parse(args); err != nil {
		return o, err
	}
	if fs.NArg() > 0 {
		return o, fmt.Errorf("unexpected argument %q", fs.Arg(0))
	}
	if isRemote(*only) {
		err := o.parseRemote(*only, *among)
		return o, errors.Join(err, o.validate())
	}
	if *only == clusterWorkload {
		err := o.parseCluster(*among)
		return o, errors.Join(err, o.validate())
	}
	var err1, err2 error
	o.workloads, err1 = pick("-only", *only, workloads(), workload.id)
	o.peers, err2 = pick("-peers", ours+","+*among, peers(), peer.id)
	return o, errors.Join(err1, err2, o.validate())
}

// validate reports every number that is out of range.
func (o options) validate() error {
	var err error
	if o.runs < 1 {
		err = errors.Join(err, errors.New("-runs must be at least 1"))
	}
	if o.idleRuns < 0 || o.plan.Parked < 0 {
		err = errors.Join(err, errors.New("-idleruns and -parked must not be negative"))
	}
	if o.plan.For <= 0 || o.limit <= 0 {
		err = errors.Join(err, errors.New("-d and -limit must be positive"))
	}
	if o.plan.Idle < 1 {
		err = errors.Join(err, errors.New("-n must be at least 1"))
	}
	return err
}

func (w workload) id() string { return w.name }
func (p peer) id() string     { return p.name }

// names joins the names of a list.
func names[T any](list []T, name func(T) string) string {
	var all []string
	for _, x := range list {
		all = append(all, name(x))
	}
	return strings.Join(all, ",")
}

// find returns the element named wanted. The error calls it what.
func find[T any](what, wanted string, list []T, name func(T) string) (none T, _ error) {
	for _, x := range list {
		if name(x) == wanted {
			return x, nil
		}
	}
	return none, fmt.Errorf("unknown %s %q", what, wanted)
}

// pick returns those of list that text names, in the order of list.
func pick[T any](flag, text string, list []T, name func(T) string) ([]T, error) {
	want := map[string]bool{}
	for n := range strings.SplitSeq(text, ",") {
		n = strings.TrimSpace(n)
		if n != "" {
			want[n] = true
		}
	}
	var picked []T
	for _, x := range list {
		if want[name(x)] {
			picked = append(picked, x)
			delete(want, name(x))
		}
	}
	for n := range want { // order: any is worth telling
		return nil, fmt.Errorf("%s: unknown name %q, want one of %s", flag, n, names(list, name))
	}
	if len(picked) == 0 {
		return nil, fmt.Errorf("%s: the list is empty", flag)
	}
	return picked, nil
}
