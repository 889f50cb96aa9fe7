package adminflag

import (
	"encoding/json"
	"io"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pando-go/pando/clusterd/admin"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/remote/throttle"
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
		if took := time.Since(begun); took > throttle.WriteTimeout {
			t.Errorf("it took %v, want at most %v", took, throttle.WriteTimeout)
		}
	})
}

// The error names the token's variable, which users know, rather than its field.
func TestFaultyToken(t *testing.T) {
	t.Setenv("PANDO_TOKEN", "short")
	clustertest.Run(t, 1, nil, func(k *clustertest.Kit) {
		if err := Serve(k.T.Context(), k.Node(1), "127.0.0.1:0", admin.Config{}); err == nil || !strings.Contains(err.Error(), "$PANDO_TOKEN") {
			t.Errorf("got %v", err)
		}
	})
}
