package nodeflag

import (
	"flag"
	"fmt"
	"log/slog"
	"strings"
	"testing"
)

func TestDataIsNeverSilentlyInMemory(t *testing.T) {
	for _, c := range []struct {
		flags, address, wantErr string
		wantWarning             bool
	}{
		{"", "127.0.0.1:7001", "", true},
		{"", "192.0.2.1:7001", "-dir is missing", true},
		{"", ":7001", "-dir is missing", true},
		{"-in-memory", ":7001", "", false},
		{"-dir data", ":7001", "", false},
		{"-dir data -in-memory", "127.0.0.1:7001", "either -dir or -in-memory", false},
	} {
		var s Storage
		f := flag.NewFlagSet("node", flag.ContinueOnError)
		s.Flags(f)
		if err := f.Parse(strings.Fields(c.flags)); err != nil {
			t.Fatal(err)
		}
		var log strings.Builder
		s.WarnOfDefault(slog.New(slog.NewTextHandler(&log, nil)))
		err := s.Check("localhost:7101", c.address)
		if (err == nil) != (c.wantErr == "") || !strings.Contains(fmt.Sprint(err), c.wantErr) || strings.Contains(log.String(), MemoryNotice) != c.wantWarning {
			t.Errorf("%+v: got %v and the log %q", c, err, &log)
		}
	}
}
