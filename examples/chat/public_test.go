package main

import (
	"io"
	"strings"
	"testing"
)

// The flags are only parsed, so nothing listens.
func TestPublicAddressesNeedCredentials(t *testing.T) {
	for line, want := range map[string]string{
		"node -listen 127.0.0.1:7000 -http localhost:8081": "",
		"node -listen 127.0.0.1:7000 -http :8081":          "-http :8081 would admit anyone",
		"node -listen 192.0.2.1:7000 -http 127.0.0.1:8081": "-secrets",
		"-http 0.0.0.0:8081":                               "would admit anyone",
		"-listen 192.0.2.1:7000":                           "-secrets",
	} {
		args, isNode := strings.CutPrefix(line, "node ")
		var err error
		if isNode {
			_, err = parseNode(strings.Fields(args+" -seeds 127.0.0.1:7000"), io.Discard)
		} else {
			_, err = parseLaunch(strings.Fields(args), io.Discard)
		}
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", line, err, want)
		}
	}
}
