package adminflag

import (
	"encoding/json"
	"io"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// Lines are JSON, and the level changes while the program runs.
func TestLogger(t *testing.T) {
	var out strings.Builder
	var level slog.LevelVar
	log := Logger(&out, true, &level)
	log.Debug("no")
	level.Set(slog.LevelDebug)
	log.Debug("yes", "member", "a:1")
	var line struct{ Msg, Member string }
	if err := json.Unmarshal([]byte(out.String()), &line); err != nil || line.Msg != "yes" || line.Member != "a:1" {
		t.Errorf("got %q, %v", out.String(), err)
	}
	out.Reset()
	if Logger(&out, false, &level).Info("text"); !strings.Contains(out.String(), "msg=text") {
		t.Errorf("got %q", out.String())
	}
}

// A sample logs before it leaves, and must leave also if nobody reads that.
func TestBlockedLogDoesNotPreventLeaving(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		reader, writer := io.Pipe()
		defer time.AfterFunc(time.Minute, func() { reader.Close() }).Stop()
		defer reader.Close()
		begun := time.Now()
		Logger(writer, false, new(slog.LevelVar)).Info("leaving")
		if took := time.Since(begun); took > time.Second {
			t.Errorf("it took %v, want at most %v", took, time.Second)
		}
	})
}

// The error names the token's variable, which users know, rather than its field.
func TestFaultyToken(t *testing.T) {
	t.Setenv("PANDO_TOKEN", "short")
	if _, err := Listen("127.0.0.1:0", "", slog.Default()); err == nil || !strings.Contains(err.Error(), "$PANDO_TOKEN") {
		t.Errorf("got %v", err)
	}
}

func TestProbesFlagIsChecked(t *testing.T) {
	for address, probes := range map[string]string{"": "127.0.0.1:7081", "127.0.0.1:0": "7081", "127.0.0.1:7080": "127.0.0.1:7080"} {
		if _, err := Listen(address, probes, slog.Default()); err == nil || !strings.Contains(err.Error(), "-probes") {
			t.Errorf("-admin %q -probes %q: got %v", address, probes, err)
		}
	}
}

func TestLongStartIsLogged(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var out strings.Builder
		s, err := Listen("", "", slog.New(slog.NewTextHandler(&out, nil)))
		if err != nil {
			t.Fatal(err)
		}
		time.Sleep(12 * time.Second)
		s.Close()
		time.Sleep(time.Minute)
		if !strings.HasSuffix(out.String(), "elapsed=10s\n") {
			t.Errorf("got %q", &out)
		}
	})
}
