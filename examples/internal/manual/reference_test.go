package manual

import (
	"flag"
	"fmt"
	"go/ast"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

var update = flag.Bool("update", false, "rewrite the generated parts of the reference")

const updateCommand = "go test ./examples/internal/manual -run TestReference -update"

// generatedPart matches a part of a page that is generated from the code:
//
//	<!-- generated: GENERATOR DIRECTORY NAME... -->
//	<!-- end -->
var generatedPart = regexp.MustCompile(`(?ms)^<!-- generated: (\w+) (\S+)(.*?) -->\n(.*?)^<!-- end -->$`)

// generators return Markdown for a package, or for the named declarations in it.
var generators = map[string]func(s source, names []string) string{
	"fields":   fieldTable,
	"errors":   errorTable,
	"metrics":  metricTable,
	"problems": problemTable,
	"commands": commandList,
	"flags":    flagList,
	"routes":   routeTable,
}

// TestReference checks that the generated parts of the reference are current. With -update, it
// rewrites them.
func TestReference(t *testing.T) {
	for _, name := range []string{"configuration", "errors", "metrics", "pandoctl", "problems"} {
		page := filepath.Join(root, "docs", "reference", name+".md")
		want := regenerate(t, read(t, page))
		if *update {
			if err := os.WriteFile(page, []byte(want), 0o644); err != nil {
				t.Fatal(err)
			}
		}
		if diff := cmp.Diff(read(t, page), want); diff != "" {
			t.Errorf("%s is stale; run: %s\n(-page +code):\n%s", pageName(page), updateCommand, diff)
		}
	}
}

func regenerate(t *testing.T, page string) string {
	if n := len(generatedPart.FindAllString(page, -1)); n == 0 || n != strings.Count(page, "<!-- generated") {
		t.Fatalf("the page %q lacks a marker of a generated part", heading.FindString(page))
	}
	var s source
	return generatedPart.ReplaceAllStringFunc(page, func(part string) string {
		m := generatedPart.FindStringSubmatch(part)
		marker, _, _ := strings.Cut(part, "\n")
		generate := generators[m[1]]
		if generate == nil {
			t.Fatalf("%s: no such generator", marker)
		}
		if s.dir != m[2] {
			s = parseSource(t, m[2])
		}
		return marker + "\n\n" + strings.TrimSpace(generate(s, strings.Fields(m[3]))) + "\n\n<!-- end -->"
	})
}

// fieldTable describes a struct. A field without a comment shares the row of the one before it,
// whose comment must mention it.
func fieldTable(s source, names []string) string {
	decl := s.lookup(names[0])
	var rows [][]string
	for _, field := range find[*ast.StructType](decl.node)[0].Fields.List {
		if len(field.Names) == 0 || !field.Names[0].IsExported() {
			continue
		}
		if field.Doc != nil {
			rows = append(rows, []string{"", markdown(field.Doc.Text())})
		}
		for _, name := range field.Names {
			if len(rows) == 0 || !strings.Contains(rows[len(rows)-1][1], name.Name) {
				s.t.Fatalf("%s: no comment describes %s.%s", s.dir, decl.name, name)
			}
			row := rows[len(rows)-1]
			row[0] = strings.TrimPrefix(row[0]+", "+code(name.Name), ", ")
		}
	}
	return strings.ReplaceAll(markdown(decl.doc), "<br>", "\n") + "\n\n" + table(rows, "Field", "Description")
}

// errorTable describes the exported error values and types, and the named declarations.
func errorTable(s source, names []string) string {
	errorName := regexp.MustCompile(`^Err[A-Z]|^[A-Z]\w*Error$`)
	var rows [][]string
	for _, decl := range s.decls {
		if !errorName.MatchString(decl.name) && !slices.Contains(names, decl.name) {
			continue
		}
		name := path.Base(s.dir) + "." + decl.name
		switch decl.node.(type) {
		case *ast.FuncDecl:
			continue
		case *ast.TypeSpec:
			name = "*" + name
		}
		rows = append(rows, []string{code(name), markdown(decl.doc)})
	}
	return table(rows, "Error", "Description")
}

// metricTable describes the metrics that the named functions of package admin export.
func metricTable(s source, names []string) string {
	suffixes := map[string]string{"gauge": "", "counter": "_total", "histogram": ""}
	var rows [][]string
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
			rows = append(rows, []string{code(metric), callee(call), strings.Join(labels, ", "), markdown(help)})
		}
	}
	return table(rows, "Metric", "Type", "Labels", "Description")
}

// problemTable describes the alert rules. Each code links to the first section of the page on
// troubleshooting that mentions it.
func problemTable(s source, _ []string) string {
	rule := regexp.MustCompile(`(?s)alert: (\w+).*?for: (\d+)m.*?severity: (\w+), code: (\w+).*?summary: "(.*?)"\n`)
	remedies := withoutBlocks(read(s.t, filepath.Join(root, troubleshooting)))
	var rows [][]string
	for _, m := range rule.FindAllStringSubmatch(read(s.t, filepath.Join(root, s.dir, "alerts.yml")), -1) {
		problem := code(m[4])
		if before, _, found := strings.Cut(remedies, problem); found {
			headings := heading.FindAllStringSubmatch(before, -1)
			problem = fmt.Sprintf("[%s](../operations/troubleshooting.md#%s)", problem, anchorOf(headings[len(headings)-1][1]))
		}
		rows = append(rows, []string{problem, code(m[1]), m[3], m[2] + " min", markdown(m[5])})
	}
	return table(rows, "Code", "Alert", "Severity", "Fires after", "Meaning")
}

// commandList describes the commands of pandoctl that the named function returns.
func commandList(s source, names []string) string {
	var b strings.Builder
	for _, c := range s.literals(s.lookup(names[0]).node, "about") {
		name := s.text(c["name"])
		usage := strings.TrimSpace("pandoctl " + name + " " + s.text(c["args"]))
		about := s.text(c["about"]) + ". " + s.text(c["details"])
		if c["oneNode"] != nil {
			about += " Its effect depends on the node, so -admin must be a single address."
		}
		fmt.Fprintf(&b, "### %s\n\n%s: %s\n\n", name, code(usage), markdown(about))
		if c["flags"] != nil {
			b.WriteString(describeFlags(s, c["flags"]) + "\n")
		}
	}
	return b.String()
}

// flagList describes the flags that the named function returns.
func flagList(s source, names []string) string { return describeFlags(s, s.lookup(names[0]).node) }

func describeFlags(s source, flags ast.Node) string {
	var b strings.Builder
	for _, f := range s.literals(flags, "Usage") {
		usage := strings.ReplaceAll(s.text(f["Usage"]), "`", "")
		if value := s.text(f["DefaultText"]) + s.text(f["Value"]); value != "" {
			usage += " (default: " + value + ")"
		}
		fmt.Fprintf(&b, "- `-%s`: %s\n", s.text(f["Name"]), markdown(usage))
	}
	return b.String()
}

// routeTable describes the HTTP routes of package admin.
func routeTable(s source, _ []string) string {
	methods := map[string]string{"routeQuery": "GET ", "routeProbe": "GET ", "routeCommand": "POST ", "routeLocal": "", "routeJSON": ""}
	var rows [][]string
	for _, decl := range s.decls {
		if _, forwards := methods[strings.TrimPrefix(decl.name, "*Handler.")]; forwards {
			continue
		}
		for _, call := range find[*ast.CallExpr](decl.node) {
			if method, ok := methods[strings.TrimPrefix(callee(call), "h.")]; ok {
				rows = append(rows, []string{code(method + s.text(call.Args[0])), markdown(s.text(call.Args[1]))})
			}
		}
	}
	slices.SortFunc(rows, slices.Compare)
	return table(rows, "Route", "Description")
}

func table(rows [][]string, header ...string) string {
	var b strings.Builder
	fmt.Fprintf(&b, "| %s |\n|%s\n", strings.Join(header, " | "), strings.Repeat("---|", len(header)))
	for _, row := range rows {
		fmt.Fprintf(&b, "| %s |\n", strings.Join(row, " | "))
	}
	return b.String()
}

func code(text string) string { return "`" + text + "`" }

var (
	escapeMarkup = strings.NewReplacer("|", `\|`, "*", `\*`, "<", "&lt;", "$", `\$`, "'_'", `'\_'`)
	breakLines   = strings.NewReplacer("\n\n", "<br><br>", "\n  - ", "<br>- ")
	docCode      = regexp.MustCompile(`(?m)^\t(.+)$`)
	docLink      = regexp.MustCompile(`\B\[([\w.]+)\]`)
	docPage      = regexp.MustCompile(`\b[\w/-]+\.md(#[\w-]+)?`)
)

// markdown converts a doc comment or a help text to one line, which fits into a table.
func markdown(doc string) string {
	doc = escapeMarkup.Replace(strings.TrimSpace(doc))
	doc = docCode.ReplaceAllString(doc, "`$1`")
	doc = docLink.ReplaceAllString(doc, "`$1`")
	doc = docPage.ReplaceAllString(doc, "[$0](../../$0)")
	return strings.Join(strings.Fields(breakLines.Replace(doc)), " ")
}

func TestMarkdown(t *testing.T) {
	for doc, want := range map[string]string{
		"See\n[Node.Ready], not list[i].\n":  "See `Node.Ready`, not list[i].",
		"ID|all, worker/* or <b>":            `ID\|all, worker/\* or &lt;b>`,
		"For example:\n\n\tf(x)\n":           "For example:<br><br>`f(x)`",
		"Defaults:\n  - one\n    two\n  - 3": "Defaults:<br>- one two<br>- 3",
		"See remote/wire.md#handshake.":      "See [remote/wire.md#handshake](../../remote/wire.md#handshake).",
	} {
		if got := markdown(doc); got != want {
			t.Errorf("markdown(%q) = %q, want %q", doc, got, want)
		}
	}
}
