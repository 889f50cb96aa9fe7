package manual

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// shipped lists the paths that each release prints, or names in its alert rules, manifests and
// other files that users copy. Go comments are omitted, because their module contains its own manual.
//
//	git grep -E '\.md\b' COMMIT -- ':!*.md' ':!*_test.go'
var shipped = map[string][]string{
	"0c22e17":  nil,
	"4e52676e": {"docs/operating.md", "docs/partitions.md", "docs/security.md"},
	"cdf0e026": {
		"docs/alerts.md", "docs/kubernetes.md", "docs/moving-to-postgres.md", "docs/partitions.md",
		"examples/README.md", "examples/orders/README.md",
	},
	"92301c92": {
		"docs/entities/postgres.md", "docs/operations/alerts.md", "docs/operations/kubernetes.md", "docs/operations/partitions.md",
		"docs/reference/architecture.md#versions-of-protoactor-go", "examples/README.md", "examples/orders/README.md",
	},
	"28916f2e": {
		"docs/entities/data.md", "docs/entities/postgres.md", "docs/operations/alerts.md", "docs/operations/kubernetes.md",
		"docs/operations/partitions.md", "docs/reference/architecture.md#versions-of-protoactor-go",
		"examples/README.md", "examples/orders/README.md", "remote/wire.md",
	},
	"5c2c2262": {
		"docs/entities/data.md", "docs/entities/deployment.md#secrets", "docs/entities/postgres.md",
		"docs/operations/alerts.md", "docs/operations/kubernetes.md", "docs/operations/partitions.md",
		"docs/operations/upgrading.md#adding-typed-entities-to-an-existing-cluster",
		"docs/reference/architecture.md#versions-of-protoactor-go",
		"examples/README.md", "examples/orders/README.md", "remote/wire.md",
	},
}

// forwarded lists the former paths of pages, which now hold only a link.
var forwarded = []string{
	"docs/alerts.md", "docs/kubernetes.md", "docs/moving-to-postgres.md", "docs/operating.md",
	"docs/partitions.md", "docs/postgres.md", "docs/security.md",
}

var (
	fencedBlock = regexp.MustCompile("(?s)```.*?```")
	codeSpan    = regexp.MustCompile("`[^`\n]+`")
	link        = regexp.MustCompile(`\]\(([^):\s]+)\)`) // without a colon, so not a URL
	heading     = regexp.MustCompile(`(?m)^#+ (.+)$`)
	punctuation = regexp.MustCompile(`[^\p{L}\p{N}_\- ]`)
)

// TestLinks checks that every relative link in the repository leads to a file, and to a heading if
// it has an anchor.
func TestLinks(t *testing.T) {
	for page, text := range texts(t, "*.md") {
		for _, m := range link.FindAllStringSubmatch(codeSpan.ReplaceAllString(withoutBlocks(text), ""), -1) {
			target := filepath.Join(filepath.Dir(page), m[1])
			if strings.HasPrefix(m[1], "#") {
				target = page + m[1]
			}
			if err := resolve(t, target); err != nil {
				t.Errorf("%s links to %s: %v", page, m[1], err)
			}
		}
	}
}

// TestSourcesNameExistingPages checks the pages that error messages, comments and manifests name.
func TestSourcesNameExistingPages(t *testing.T) {
	named, found := regexp.MustCompile(`\bdocs/[\w/-]+\.md(#[\w-]+)?`), 0
	for file, text := range texts(t, ":!examples/internal/manual/links_test.go") {
		if !strings.Contains(text, "docs/") || strings.Contains(file, "/testdata/") {
			continue
		}
		for _, target := range named.FindAllString(text, -1) {
			found++
			if err := resolve(t, target); err != nil {
				t.Errorf("%s names %s: %v", file, target, err)
			}
		}
	}
	if found == 0 {
		t.Error("no file names a page")
	}
}

func TestReleasedPathsKeepWorking(t *testing.T) {
	for release, targets := range shipped {
		for _, target := range targets {
			if err := exists(t, target); err != nil {
				t.Errorf("release %s names %s: %v", release, target, err)
			}
		}
	}
}

func TestFormerPathsForward(t *testing.T) {
	for _, page := range forwarded {
		if text := read(t, filepath.Join(root, page)); !link.MatchString(text) || heading.MatchString(text) {
			t.Errorf("%s must only link to the page that replaces it", page)
		}
	}
}

// TestIndexHasEveryPage also rejects pages outside the folders, whose code no test would check.
func TestIndexHasEveryPage(t *testing.T) {
	index := read(t, filepath.Join(root, "docs", "README.md"))
	for page := range texts(t, "docs/*.md") {
		switch name := strings.TrimPrefix(page, "docs/"); {
		case name == "README.md" || slices.Contains(forwarded, page):
		case name == "operations/older-releases.md": // only those who upgrade need it
			for _, from := range []string{"CHANGELOG.md", "docs/operations/upgrading.md"} {
				if !strings.Contains(read(t, filepath.Join(root, from)), "older-releases.md") {
					t.Errorf("%s does not link to %s", from, name)
				}
			}
		case strings.Count(name, "/") != 1:
			t.Errorf("%s is not in one of the manual's folders", page)
		case !strings.Contains(index, "]("+name+")"):
			t.Errorf("docs/README.md does not list %s", name)
		}
	}
}

// resolve is like exists, but rejects the former paths of pages.
func resolve(t *testing.T, target string) error {
	t.Helper()
	path, _, _ := strings.Cut(target, "#")
	if slices.Contains(forwarded, filepath.ToSlash(path)) {
		return fmt.Errorf("%s only forwards to another page", path)
	}
	return exists(t, target)
}

// exists checks a path within the repository, which may have an anchor.
func exists(t *testing.T, target string) error {
	t.Helper()
	path, anchor, _ := strings.Cut(target, "#")
	path = filepath.Join(root, path)
	if _, err := os.Stat(path); err != nil || anchor == "" {
		return err
	}
	matches := 0
	for _, m := range heading.FindAllStringSubmatch(withoutBlocks(read(t, path)), -1) {
		if anchorOf(m[1]) == anchor {
			matches++
		}
	}
	if matches != 1 {
		return fmt.Errorf("%d headings have this anchor, want 1", matches)
	}
	return nil
}

func anchorOf(title string) string {
	return strings.ReplaceAll(punctuation.ReplaceAllString(strings.ToLower(title), ""), " ", "-")
}

func withoutBlocks(text string) string { return fencedBlock.ReplaceAllString(text, "") }
