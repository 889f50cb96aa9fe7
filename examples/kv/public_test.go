package main

import (
	"io"
	"strings"
	"testing"
)

// The flags are only parsed, so nothing listens.
func TestPublicAddressesNeedCredentials(t *testing.T) {
	for line, want := range map[string]string{
		"node -listen localhost:7000 -clients [::1]:7001":                         "",
		"node -listen 127.0.0.1:7000 -clients :7001":                              "-requirepass-file",
		"node -listen 127.0.0.1:7000 -clients 0.0.0.0:7001 -requirepass sesame":   "",
		"node -listen 192.0.2.1:7000 -clients 192.0.2.1:7001 -requirepass sesame": "-secrets",
		"node -listen 192.0.2.1:7000 -clients 127.0.0.1:7001 -secrets file":       "",
		"-clients 192.0.2.1:7001":                                                 "-requirepass-file",
		"-clients 192.0.2.1:7001 -requirepass sesame":                             "",
		"-listen 192.0.2.1:7101":                                                  "-secrets",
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
