package proclimit_test

import (
	"errors"
	"fmt"
	"log/slog"
	"net"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pando-go/pando/actor/proclimit"
)

// logged runs f in virtual time and returns the lines that it leaves in a log.
func logged(t *testing.T, f func(log *slog.Logger)) []string {
	t.Helper()
	var b strings.Builder
	synctest.Test(t, func(*testing.T) {
		f(proclimit.Logger(slog.New(slog.NewTextHandler(&b, &slog.HandlerOptions{
			ReplaceAttr: func(_ []string, a slog.Attr) slog.Attr {
				if a.Key == slog.TimeKey {
					return slog.Attr{}
				}
				return a
			},
		}))))
	})
	return strings.Split(strings.TrimSuffix(b.String(), "\n"), "\n")
}

func TestRepeatedLineIsLoggedOncePerMinute(t *testing.T) {
	got := logged(t, func(log *slog.Logger) {
		for range 150 {
			log.Warn("accept failed", "reason", errors.New("too many open files"))
			time.Sleep(time.Second)
		}
	})
	want := []string{
		`level=WARN msg="accept failed" reason="too many open files"`,
		`level=WARN msg="accept failed" reason="too many open files" left_out=59`,
		`level=WARN msg="accept failed" reason="too many open files" left_out=59`,
	}
	if fmt.Sprint(got) != fmt.Sprint(want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// TestPortIsIgnored: a caller comes from another port each time, and is the same caller.
func TestPortIsIgnored(t *testing.T) {
	got := logged(t, func(log *slog.Logger) {
		for port := range 10 {
			for _, ip := range []string{"10.0.0.1", "10.0.0.2"} {
				log.Warn("connection refused", "remote", &net.TCPAddr{IP: net.ParseIP(ip), Port: 40000 + port})
			}
		}
	})
	want := []string{
		`level=WARN msg="connection refused" remote=10.0.0.1:40000`,
		`level=WARN msg="connection refused" remote=10.0.0.2:40000`,
	}
	if fmt.Sprint(got) != fmt.Sprint(want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestDifferentLines(t *testing.T) {
	got := logged(t, func(log *slog.Logger) {
		one := log.With("node", "n1")
		for range 2 {
			for i := range 100 {
				one.Warn("refused", "from", i, "code", "cluster")
			}
			one.Warn("refused", "from", 1, "code", "version") // not hidden by the flood
			one.Error("other")
			log.With("node", "n2").Error("other")
			log.WithGroup("g").Error("other")
			one.Info("member changed")
		}
	})
	count := func(text string) (n int) {
		for _, line := range got {
			if strings.Contains(line, text) {
				n++
			}
		}
		return n
	}
	for text, want := range map[string]int{"code=cluster": proclimit.Burst, "code=version": 1, "msg=other": 3, "member changed": 2} {
		if n := count(text); n != want {
			t.Errorf("%s: got %d lines, want %d", text, n, want)
		}
	}
}

// Codes come from other nodes: what is remembered of them is bounded, and so is
// what they leave in the log.
func TestLoggerMemoryIsBoundedWithManyTopics(t *testing.T) {
	got := logged(t, func(log *slog.Logger) {
		for i := range 10_000 {
			log.Warn("refused", "code", i)
		}
	})
	if len(got) > 300 {
		t.Errorf("got %d lines", len(got))
	}
}

// TestLoggerRecoversAfterFlood: what other nodes have made the log say does not hold back other lines forever.
func TestLoggerRecoversAfterFlood(t *testing.T) {
	got := logged(t, func(log *slog.Logger) {
		for i := range 10_000 {
			log.Warn("refused", "code", i)
		}
		time.Sleep(proclimit.Window)
		for i := range 100 {
			log.Warn(fmt.Sprint("trouble ", i))
		}
	})
	n := 0
	for _, line := range got {
		if strings.Contains(line, "trouble") {
			n++
		}
	}
	if n != 100 {
		t.Errorf("%d of 100 different messages were logged a minute after a flood", n)
	}
}

func TestNothingIsWrappedTwice(t *testing.T) {
	log := proclimit.Logger(slog.Default())
	if again := proclimit.Logger(log); again != log {
		t.Error("a logger that keeps back repetitions was given another")
	}
}

// pipe takes a line when somebody reads it.
type pipe chan string

func (p pipe) Write(b []byte) (int, error) {
	p <- string(b)
	return len(b), nil
}

// TestBlockedLogDoesNotBlockCallers: whoever logs continues, and the log has it all once it is read.
func TestBlockedLogDoesNotBlockCallers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := make(pipe)
		log := proclimit.Logger(slog.New(slog.NewTextHandler(p, nil)))
		begun := time.Now()
		for i := range 2000 {
			log.With("i", i).Info("member changed")
		}
		if took := time.Since(begun); took > time.Second {
			t.Errorf("it took %v", took)
		}
		last := ""
		for i := range 1001 {
			if last = <-p; !strings.Contains(last, fmt.Sprint("i=", i)) {
				t.Fatalf("line %d: got %s", i, last)
			}
		}
		if !strings.Contains(last, "left_out=999") {
			t.Errorf("got %s, want how many were left out", last)
		}
		synctest.Wait()
		go log.Info("next")
		if line := <-p; !strings.Contains(line, "next") || strings.Contains(line, "left_out") {
			t.Errorf("got %s", line)
		}
	})
}

func TestVaryingMeasurementIsTheSameLine(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var out strings.Builder
		log := proclimit.Logger(slog.New(slog.NewTextHandler(&out, nil)))
		for i := range 10 {
			log.Warn("no primary", "shards", i)
			log.Warn("late", "by", time.Duration(i))
			log.Warn("stopped", "shard", i)
		}
		for message, want := range map[string]int{"no primary": 1, "late": 1, "stopped": 10} {
			if got := strings.Count(out.String(), message); got != want {
				t.Errorf("got %d lines of %q, want %d", got, message, want)
			}
		}
	})
}
