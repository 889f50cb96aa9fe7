package raft

import (
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestLongLoadLogsItsProgress(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var out strings.Builder
		p := startLoadProgress(slog.New(slog.NewTextHandler(&out, nil)))
		time.Sleep(loadReportInterval + time.Second)
		p.set(3, 16)
		time.Sleep(loadReportInterval)
		p.stop()
		if got := out.String(); !strings.Contains(got, "reading the logs") || !strings.HasSuffix(got, "loaded=3 total=16\n") {
			t.Errorf("got %q", got)
		}
	})
}
