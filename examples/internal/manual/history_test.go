package manual

import (
	"regexp"
	"strings"
	"testing"
)

// TestGuidesNameNoReleases keeps the commits of releases and the numbers of protocol versions on the
// page about older releases.
func TestGuidesNameNoReleases(t *testing.T) {
	const home = "docs/operations/older-releases.md"
	patterns := []string{`(?i)protocols?\s+(versions?\s+)?\d`}
	for commit := range shipped {
		patterns = append(patterns, commit[:7])
	}
	release := regexp.MustCompile(strings.Join(patterns, "|"))
	for _, guides := range []string{"README.md", "docs/*.md", "examples/*.md"} {
		for page, text := range texts(t, guides) {
			if found := release.FindAllString(text, -1); found != nil && page != home {
				t.Errorf("%s names %q; move that to %s", page, found, home)
			}
		}
	}
}
