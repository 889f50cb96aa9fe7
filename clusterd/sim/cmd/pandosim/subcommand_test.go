package main

import (
	"strings"
	"testing"
)

func TestSubcommandUsageErrors(t *testing.T) {
	for line, want := range map[string]string{
		"gossiptable -nodes ten":   `"ten"`,
		"gossiptable -dead 1":      "-dead 1",
		"gossiptable now":          `"now"`,
		"simday -nodes 10 -loss 2": "-loss 2",
		"simday -every 0":          "must be positive",
	} {
		var errs strings.Builder
		args := strings.Fields(line)
		if code := runSubcommand(args[0], args[1:], &errs, &errs); code != 2 || !strings.Contains(errs.String(), want) {
			t.Errorf("%q: got exit code %d and %q, want 2 and %q", line, code, errs.String(), want)
		}
	}
}
