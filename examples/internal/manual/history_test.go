package manual

import (
	"regexp"
	"slices"
	"strings"
	"testing"
)

// TestGuidesNameNoReleases keeps the commits of releases and the numbers of protocol versions on the
// upgrade page. The architecture is exempt, because it describes the code for older formats.
func TestGuidesNameNoReleases(t *testing.T) {
	exempt := []string{"docs/operations/upgrading.md", "docs/reference/architecture.md"}
	patterns := []string{`(?i)protocols?\s+(versions?\s+)?\d`}
	for commit := range shipped {
		patterns = append(patterns, commit[:7])
	}
	release := regexp.MustCompile(strings.Join(patterns, "|"))
	for _, guides := range []string{"README.md", "docs/*.md", "examples/*.md"} {
		for page, text := range texts(t, guides) {
			if found := release.FindAllString(text, -1); found != nil && !slices.Contains(exempt, page) {
				t.Errorf("%s names %q; move that to %s", page, found, exempt[0])
			}
		}
	}
}
