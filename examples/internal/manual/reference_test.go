package manual

import (
	"flag"
	"fmt"
	"go/ast"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

var update = flag.Bool("update", false, "rewrite the tables of metrics")

const updateCommand = "go test ./examples/internal/manual -run TestReference -update"

// generatedTable matches a table of metrics, whose marker names the functions of package admin that export them:
//
//	<!-- generated: metrics clusterd/admin NAME... -->
//	<!-- end -->
var generatedTable = regexp.MustCompile(`(?ms)^<!-- generated: metrics clusterd/admin (.*?) -->\n.*?^<!-- end -->$`)

// TestReference checks that the tables of metrics are current. With -update, it rewrites them.
func TestReference(t *testing.T) {
	page, admin := filepath.Join(root, "docs", "reference", "metrics.md"), parseSource(t, "clusterd/admin")
	text := read(t, page)
	if n := len(generatedTable.FindAllString(text, -1)); n == 0 || n != strings.Count(text, "<!-- generated") {
		t.Fatalf("%s has a malformed marker of a generated table", pageName(page))
	}
	want := generatedTable.ReplaceAllStringFunc(text, func(part string) string {
		marker, _, _ := strings.Cut(part, "\n")
		names := strings.Fields(generatedTable.FindStringSubmatch(part)[1])
		return marker + "\n\n" + metricTable(admin, names) + "\n<!-- end -->"
	})
	if *update {
		if err := os.WriteFile(page, []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if diff := cmp.Diff(read(t, page), want); diff != "" {
		t.Errorf("%s is stale; run: %s\n(-page +code):\n%s", pageName(page), updateCommand, diff)
	}
}

// metricTable describes the metrics that the named functions of package admin export.
func metricTable(s source, names []string) string {
	suffixes := map[string]string{"gauge": "", "counter": "_total", "histogram": ""}
	table := "| Metric | Type | Labels | Description |\n|---|---|---|---|\n"
	for _, name := range names {
		for _, call := range find[*ast.CallExpr](s.lookup(name).node) {
			suffix, ok := suffixes[callee(call)]
			if !ok {
				continue
			}
			var labels []string
			for pair := range slices.Chunk(call.Args[4:], 2) {
				labels = append(labels, code(s.text(pair[0])))
			}
			slices.Sort(labels)
			metric, help := "pando_"+s.text(call.Args[1])+suffix, s.text(call.Args[2])
			table += fmt.Sprintf("| %s | %s | %s | %s |\n", code(metric), callee(call), strings.Join(labels, ", "), escapeMarkup.Replace(help))
		}
	}
	return table
}

func code(text string) string { return "`" + text + "`" }

var escapeMarkup = strings.NewReplacer("|", `\|`, "*", `\*`, "<", "&lt;", "$", `\$`)

// TestEveryVariableIsListed compares the table of environment variables with those that package app accepts.
func TestEveryVariableIsListed(t *testing.T) {
	app := parseSource(t, "clusterd/app")
	var want []string
	for _, variable := range app.lookup("variables").node.(*ast.CompositeLit).Elts {
		want = append(want, app.text(variable))
	}
	checkListed(t, "configuration.md", regexp.MustCompile("(?m)^\\| (`PANDO_[^|]*)"), want)
}

// TestEveryCommandIsListed compares the table of commands with those of pandoctl.
func TestEveryCommandIsListed(t *testing.T) {
	pandoctl := parseSource(t, "clusterd/pandoctl")
	var want []string
	for _, command := range pandoctl.literals(pandoctl.lookup("commands").node, "about") {
		want = append(want, pandoctl.text(command["name"]))
	}
	checkListed(t, "pandoctl.md", regexp.MustCompile(`(?m)^\| [A-Z][^|]*\|([^|]*)\|$`), want)
}

// checkListed compares want with the code spans in the table cells that cell captures.
func checkListed(t *testing.T, page string, cell *regexp.Regexp, want []string) {
	t.Helper()
	var got []string
	for _, m := range cell.FindAllStringSubmatch(read(t, filepath.Join(root, "docs", "reference", page)), -1) {
		for _, span := range codeSpan.FindAllString(m[1], -1) {
			got = append(got, strings.Trim(span, "`"))
		}
	}
	slices.Sort(got)
	slices.Sort(want)
	if diff := cmp.Diff(got, want); diff != "" {
		t.Errorf("%s is stale (-page +code):\n%s", page, diff)
	}
}
