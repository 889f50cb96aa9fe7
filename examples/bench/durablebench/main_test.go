//go:build linux

package main

import (
	"context"
	"errors"
	"io"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/examples/internal/cli"
)

// TestMain lets the test binary act as a server, since the benchmark starts its own executable.
func TestMain(m *testing.M) {
	if len(os.Args) > 1 && (os.Args[1] == nodeCommand || os.Args[1] == appCommand) {
		main()
	}
	m.Run()
}

// runSmall runs a tiny benchmark, and checks that it leaves no data behind.
func runSmall(ctx context.Context, t *testing.T, args string) (string, error) {
	t.Helper()
	dir := t.TempDir()
	var out strings.Builder
	err := run(ctx, append([]string{"-dir", dir}, strings.Fields("-n 100 -d 100ms -rounds 1 "+args)...), &out, io.Discard)
	if left, _ := os.ReadDir(dir); len(left) > 0 {
		t.Errorf("%v was left behind", left)
	}
	return out.String(), err
}

func TestInvalidArgumentsAreUsageErrors(t *testing.T) {
	for _, args := range []string{
		"pando", "-n 0", "-size 7", "-size 1000000", "-d 0", "-rounds -1", "-loads write/0", "-loads write/513", "-loads scan/1",
		"-system mongo", "-system pando,shard=4", "-system pando,shards=x", "-system pando,store=tape", "-system etcd,shards=4",
		"-system app -system etcd", "-system app -loads write/1", "-loads flow/1", "-system app,nodes=2", "-system app,store=memory", "-warmup -1",
		"-growth -system etcd", "-growth -system pando -system ring", "-growth -system pando,store=memory",
	} {
		if _, err := runSmall(t.Context(), t, args); cli.Report("", err, io.Discard) != 2 {
			t.Errorf("%s: got %v, want a usage error", args, err)
		}
	}
}

func TestRowHasMedianOfPerRoundRatios(t *testing.T) {
	var out strings.Builder
	printRow(&out, load{"write", 1}, spec{text: "pando"},
		[]result{{rate: 30, worst: 9, failed: 1}, {rate: 10}, {rate: 20, failed: 2}},
		[]result{{rate: 10}, {rate: 2}, {rate: 40}})
	if want := "| write/1 | pando | 20 [10–30] | 3.00 | 0.00 | 0.0 | 9 | 0 | 0 | 0 | 0 | 0.00 | 3 |\n"; out.String() != want {
		t.Errorf("got %q, want %q", out.String(), want)
	}
}

func TestNamedPeerMustBeInstalled(t *testing.T) {
	t.Setenv("PATH", t.TempDir())
	if _, err := runSmall(t.Context(), t, "-system etcd"); !errors.Is(err, exec.ErrNotFound) {
		t.Errorf("got %v, want %v", err, exec.ErrNotFound)
	}
}

func TestSystemCompareSkipsMissingPeers(t *testing.T) {
	t.Setenv("PATH", t.TempDir())
	out, err := runSmall(t.Context(), t, "-loads write/4,read/4")
	rows := regexp.MustCompile(`(?m)^\| (write|read)/4 \| pando \| [1-9].* \| 0 \|$`)
	if err != nil || len(rows.FindAllString(out, -1)) != 2 {
		t.Errorf("got error %v and this output, want two rows without failures:\n%s", err, out)
	}
}

func TestSystemApplicationRunsItsLoads(t *testing.T) {
	out, err := runSmall(t.Context(), t, "-system app,shards=4")
	if rows := strings.Count(out, "| app,shards=4 |"); err != nil || rows != strings.Count(applicationLoads, "/") {
		t.Errorf("got error %v and this output, want a row for each load:\n%s", err, out)
	}
}

func TestSystemGrowthVerifiesWrites(t *testing.T) {
	if out, err := runSmall(t.Context(), t, "-growth -system pando,shards=4"); err != nil || !strings.Contains(out, "verified") {
		t.Errorf("got error %v and this output, want verified writes:\n%s", err, out)
	}
}

func TestSystemGrowthStopsAtMemoryLimit(t *testing.T) {
	out, err := runSmall(t.Context(), t, "-growth -n 100000 -system pando,shards=4,memorylimit=1mb")
	if !errors.Is(err, durable.ErrMemoryFull) || !regexp.MustCompile(`first node: [1-9]`).MatchString(out) {
		t.Errorf("got error %v and this output, want ErrMemoryFull and the memory of a running node:\n%s", err, out)
	}
}

func TestSystemServerExitIsReported(t *testing.T) {
	if _, err := runSmall(t.Context(), t, "-system pando,shards=3"); err == nil || !strings.Contains(err.Error(), "power of two") {
		t.Errorf("got %v, want the server's error about the number of shards", err)
	}
}

func TestSystemInterruptCleansUp(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := runSmall(ctx, t, "-system pando"); !errors.Is(err, context.Canceled) {
		t.Errorf("got %v, want %v", err, context.Canceled)
	}
}
