// Package manual checks the README and the pages of docs/ against the code. It has only tests.
//
// They check the links and anchors in all Markdown files, the pages that comments and error messages name,
// and the log messages that the page on troubleshooting quotes. They refuse release commits and protocol
// numbers in guides. The long run also compiles the manual's Go code, runs its tests and commands, and checks
// the exported names that it mentions.
package manual

import (
	"bytes"
	"fmt"
	"go/ast"
	"go/importer"
	"go/parser"
	"go/token"
	"go/types"
	"io"
	"iter"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/pando-go/pando/examples/internal/proctest"
)

// root is the folder of the module.
const root = "../../.."

// exampleMessages is the only internal package that examples may use. It stands for the
// reader's own generated code.
const exampleMessages = module + "/examples/internal/manual/shoppb"

// block is a fenced part of a page.
type block struct {
	page, lang string
	line       int    // of its first line of text
	with       string // from the comment before it: what a fragment takes for given
	file       string // from the comment before it: the file that has this text
	from       string // from the comment before it: the file of this module that the text is an excerpt of
	text       string
}

func (b block) String() string { return fmt.Sprintf("%s:%d", b.page, b.line) }

// pages are the README and the manual.
func pages(t *testing.T) []string {
	t.Helper()
	all, err := filepath.Glob(filepath.Join(root, "docs", "*", "*.md"))
	if err != nil || len(all) == 0 {
		t.Fatalf("no pages: %v", err)
	}
	return append([]string{filepath.Join(root, "README.md")}, all...)
}

func read(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// pageName returns the path of a page within the repository.
func pageName(page string) string { return strings.TrimPrefix(filepath.ToSlash(page), root+"/") }

// with, file and from are comments before a block:
//
//	<!-- with: node *clusterd.Node, ctx context.Context -->
//	<!-- file: main.go -->
//	<!-- from: actor/example_test.go -->
var (
	with = regexp.MustCompile(`^<!-- with: (.*) -->$`)
	from = regexp.MustCompile(`^<!-- from: (\S+) -->$`)
	file = regexp.MustCompile(`^<!-- file: (\S+) -->$`)
)

// blocks returns the fenced blocks of a page in their order.
func blocks(t *testing.T, page string) []block {
	t.Helper()
	var all []block
	var open *block
	var next block // what the comments say of the next one
	for i, line := range strings.Split(read(t, page), "\n") {
		fence, isFence := strings.CutPrefix(strings.TrimSpace(line), "```")
		switch {
		case isFence && open == nil:
			open = &block{page: pageName(page), lang: fence, line: i + 2, with: next.with, file: next.file, from: next.from}
		case isFence:
			all = append(all, *open)
			open, next = nil, block{}
		case open != nil:
			open.text += line + "\n"
		default:
			if m := with.FindStringSubmatch(line); m != nil {
				next.with = m[1]
			}
			if m := file.FindStringSubmatch(line); m != nil {
				next.file = m[1]
			}
			if m := from.FindStringSubmatch(line); m != nil {
				next.from = m[1]
			}
		}
	}
	if open != nil {
		t.Errorf("%v: the block has no end", open)
	}
	return all
}

// TestGoCompiles type-checks every Go block. One that begins with a package clause
// is a program. The others of a page are fragments of one package: declarations, or
// statements, which may use what the comment before them gives.
func TestGoCompiles(t *testing.T) {
	proctest.LongOnly(t)
	c := newChecker(t)
	for _, page := range pages(t) {
		var fragments strings.Builder
		for _, b := range blocks(t, page) {
			switch {
			case b.lang != "go" || b.from != "":
			case strings.HasPrefix(b.text, "package ") || strings.Contains(b.text, "\npackage "):
				c.check(t, b.String(), b.text)
			case declares(b.text):
				fmt.Fprintf(&fragments, "//line %v\n%s", b, b.text)
			default:
				fmt.Fprintf(&fragments, "func _(%s) error {\n//line %v\n%sreturn nil\n}\n", b.with, b, b.text)
			}
		}
		if fragments.Len() > 0 {
			c.check(t, pageName(page), "package p\n"+fragments.String())
		}
	}
}

// TestMentionedNamesExist checks the names from Pando's packages that pages mention outside code blocks.
func TestMentionedNamesExist(t *testing.T) {
	proctest.LongOnly(t)
	c := newChecker(t)
	for _, page := range pages(t) {
		if pageName(page) == oldCommitsPage {
			continue
		}
		for _, m := range qualified.FindAllStringSubmatch(withoutBlocks(read(t, page)), -1) {
			paths := c.named[m[1]]
			if len(paths) > 0 && strings.HasPrefix(paths[0], module) && c.find(m[1], m[2]) == nil {
				t.Errorf("%s mentions %s, which does not exist", pageName(page), m[0])
			}
		}
	}
}

// TestExcerptsMatchTheirFiles keeps a recipe identical to the code that its test runs.
func TestExcerptsMatchTheirFiles(t *testing.T) {
	for _, page := range pages(t) {
		for _, b := range blocks(t, page) {
			if b.from == "" {
				continue
			}
			if source, err := os.ReadFile(filepath.Join(root, b.from)); !strings.Contains(string(source), b.text) {
				t.Errorf("%v: the block is not an excerpt of %s (read error: %v)", b, b.from, err)
			}
		}
	}
}

// TestProgramsTakeNoArgumentForGranted: a page's program reports a missing argument instead of
// panicking. flag.Arg is "" where there is none.
func TestProgramsTakeNoArgumentForGranted(t *testing.T) {
	for _, page := range pages(t) {
		for _, b := range blocks(t, page) {
			if strings.Contains(b.text, "os.Args[") {
				t.Errorf("%v: the program reads os.Args", b)
			}
		}
	}
}

// declares tells whether a fragment can stand outside of functions.
func declares(text string) bool {
	_, err := parser.ParseFile(token.NewFileSet(), "", "package p\n"+text, 0)
	return err == nil
}

// checker type-checks with what the packages of this module and their dependencies
// export.
type checker struct {
	fset     *token.FileSet
	importer types.Importer
	named    map[string][]string // import paths by package name, the likeliest first
}

// qualified matches an exported name with its package, such as entity.Host.
var qualified = regexp.MustCompile(`\b([a-z]\w*)\.([A-Z]\w*)`)

// newChecker compiles only the packages that the pages mention, and their dependencies.
func newChecker(t *testing.T) *checker {
	t.Helper()
	mentioned := map[string]bool{}
	for _, page := range pages(t) {
		for _, m := range qualified.FindAllStringSubmatch(read(t, page), -1) {
			mentioned[m[1]] = true
		}
	}
	named, args := map[string][]string{}, []string{"-export"}
	for path, name := range listPackages(t, "Name", "./...") {
		if mentioned[name] && (!strings.Contains(path, "internal/") || path == exampleMessages) {
			named[name] = append(named[name], path)
			args = append(args, path)
		}
	}
	exports := maps.Collect(listPackages(t, "Export", args...))
	for _, paths := range named {
		slices.SortStableFunc(paths, func(a, b string) int { return rank(a) - rank(b) })
	}
	fset := token.NewFileSet()
	return &checker{fset, importer.ForCompiler(fset, "gc", func(path string) (io.ReadCloser, error) {
		return os.Open(exports[path])
	}), named}
}

// listPackages yields the import path and one other field of each package that go list -deps prints.
func listPackages(t *testing.T, field string, args ...string) iter.Seq2[string, string] {
	t.Helper()
	list := exec.Command("go", append([]string{"list", "-deps", "-f", "{{.ImportPath}} {{." + field + "}}"}, args...)...)
	list.Dir = root
	var stderr bytes.Buffer
	list.Stderr = &stderr
	out, err := list.Output()
	if err != nil {
		t.Fatalf("go list: %v\n%s", err, &stderr)
	}
	return func(yield func(string, string) bool) {
		for line := range strings.Lines(string(out)) {
			if path, value, ok := strings.Cut(strings.TrimSpace(line), " "); ok && !yield(path, value) {
				return
			}
		}
	}
}

// rank says which of two packages of one name a fragment means.
func rank(path string) int {
	switch {
	case strings.HasPrefix(path, "github.com/pando-go/"):
		return 0
	case !strings.Contains(path, "."):
		return 1
	}
	return 2
}

func (c *checker) check(t *testing.T, name, source string) {
	t.Helper()
	file, err := parser.ParseFile(c.fset, name, source, parser.SkipObjectResolution)
	if err == nil && len(file.Imports) == 0 {
		_, rest, _ := strings.Cut(source, "\n")
		file, err = parser.ParseFile(c.fset, name, c.imports(file)+rest, parser.SkipObjectResolution)
	}
	if err != nil {
		t.Errorf("%s: %v", name, err)
		return
	}
	conf := types.Config{Importer: c.importer, Error: func(err error) {
		if e := err.(types.Error); !e.Soft { // a fragment need not use all that it declares
			t.Errorf("%v: %s", c.fset.Position(e.Pos), e.Msg)
		}
	}}
	_, _ = conf.Check("p", c.fset, []*ast.File{file}, nil) // each error was reported
}

// imports is the head of a file that imports what it uses.
func (c *checker) imports(file *ast.File) string {
	var paths []string
	ast.Inspect(file, func(n ast.Node) bool {
		if s, ok := n.(*ast.SelectorExpr); ok {
			if x, ok := s.X.(*ast.Ident); ok {
				paths = append(paths, c.find(x.Name, s.Sel.Name)...)
			}
		}
		return true
	})
	slices.Sort(paths)
	head := "package p\n"
	for _, path := range slices.Compact(paths) {
		head += fmt.Sprintf("import %q\n", path)
	}
	return head
}

// find returns the path of the package of this name that exports what is asked of it.
func (c *checker) find(pkg, name string) []string {
	for _, path := range c.named[pkg] {
		if p, err := c.importer.Import(path); err == nil && p.Scope().Lookup(name) != nil {
			return []string{path}
		}
	}
	return nil
}

// texts yields the files of the repository that git's pattern fits, each with its text.
func texts(t *testing.T, pattern string) iter.Seq2[string, string] {
	t.Helper()
	list := exec.Command("git", "ls-files", "-co", "--exclude-standard", pattern)
	list.Dir = root
	out, err := list.Output()
	if err != nil {
		t.Skip("not a git checkout")
	}
	return func(yield func(string, string) bool) {
		for path := range strings.Lines(string(out)) {
			path = strings.TrimSpace(path)
			text, err := os.ReadFile(filepath.Join(root, path))
			if err == nil && !yield(path, string(text)) { // else deleted, and not yet committed
				return
			}
		}
	}
}

// TestNamedTests holds that each test and each script of the simulator that a page names
// exists.
func TestNamedTests(t *testing.T) {
	exists := map[string]bool{"TestProbe": true} // Akka's
	function := regexp.MustCompile(`(?m)^func (Test\w+)\(`)
	for _, text := range texts(t, "*_test.go") {
		for _, m := range function.FindAllStringSubmatch(text, -1) {
			exists[m[1]] = true
		}
	}
	for path := range texts(t, "*.txt") {
		exists[filepath.Base(path)] = true
	}
	named := regexp.MustCompile("`(?:[a-z/]+ )?(Test\\w+|[a-z-]+\\.txt)`")
	for page, text := range texts(t, "*.md") {
		for _, m := range named.FindAllStringSubmatch(text, -1) {
			if !exists[m[1]] {
				t.Errorf("%s names %s, which does not exist", page, m[1])
			}
		}
	}
}
