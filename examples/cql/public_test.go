package main

import (
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// The flags are only parsed, so nothing listens.
func TestPublicAddressesNeedCredentials(t *testing.T) {
	users := filepath.Join(t.TempDir(), "users")
	if err := os.WriteFile(users, []byte("ada:sesame"), 0o600); err != nil {
		t.Fatal(err)
	}
	for line, want := range map[string]string{
		"node -listen 127.0.0.1:7000 -clients :9042":                        "-users",
		"node -listen 127.0.0.1:7000 -clients 0.0.0.0:9042 -users " + users: "",
		"node -listen 192.0.2.1:7000 -clients 127.0.0.1:9042":               "-secrets",
		"node -listen 192.0.2.1:7000 -clients 127.0.0.1:9042 -secrets file": "",
		"-clients 192.0.2.1:9042":                                           "-users",
		"-listen 192.0.2.1:7000":                                            "-secrets",
	} {
		args, isNode := strings.CutPrefix(line, "node ")
		var err error
		if isNode {
			_, err = parseNode(strings.Fields(args+" -in-memory -seeds 127.0.0.1:7000"), io.Discard)
		} else {
			_, err = parseLaunch(strings.Fields(args), io.Discard)
		}
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", line, err, want)
		}
	}
}
