package layers

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/pando-go/pando/clusterd/internal/testsupport/race"
)

// pkg is what `go list -json` tells of one package.
type pkg struct {
	ImportPath   string
	Dir          string
	Name         string
	GoFiles      []string
	Imports      []string
	TestImports  []string
	XTestImports []string
	Deps         []string
	Standard     bool
	Module       struct{ Path string }
}

// dir is the folder of a package of ours below the module's root, else "".
func (p *pkg) dir() string {
	rest, ok := strings.CutPrefix(p.ImportPath, Module+"/")
	if !ok {
		return ""
	}
	return rest
}

// loadModule lists all packages of the root module and all they depend on.
var loadModule = sync.OnceValues(func() (map[string]*pkg, error) {
	cmd := exec.Command("go", "list", "-deps",
		"-json=ImportPath,Dir,Name,GoFiles,Imports,TestImports,XTestImports,Deps,Standard,Module", Module+"/...")
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		return nil, errors.New("go list: " + stderr.String())
	}
	pkgs := map[string]*pkg{}
	for dec := json.NewDecoder(bytes.NewReader(out)); ; {
		p := new(pkg)
		if err := dec.Decode(p); err == io.EOF {
			return pkgs, nil
		} else if err != nil {
			return nil, err
		}
		pkgs[p.ImportPath] = p
	}
})

func load(t *testing.T) map[string]*pkg {
	t.Helper()
	pkgs, err := loadModule()
	if err != nil {
		t.Fatal(err)
	}
	return pkgs
}

// root is the module's folder.
func root(t *testing.T) string {
	t.Helper()
	dir, err := filepath.Abs("../../../..")
	if err != nil {
		t.Fatal(err)
	}
	return dir
}

// layerOf returns the rule with the longest fitting Dir.
func layerOf(dir string) (Layer, bool) {
	var best Layer
	for _, l := range Layers() {
		if within(dir, l.Dir) && len(l.Dir) > len(best.Dir) {
			best = l
		}
	}
	return best, best.Dir != ""
}

func within(p, dir string) bool { return p == dir || strings.HasPrefix(p, dir+"/") }

func TestImportsPointOneWay(t *testing.T) {
	race.SkipPure(t)
	for _, p := range load(t) {
		dir := p.dir()
		if dir == "" {
			continue
		}
		l, ok := layerOf(dir)
		if !ok {
			t.Errorf("%s has no layer: give it one in layers.Layers", dir)
			continue
		}
		for _, imp := range p.Imports {
			to, ours := strings.CutPrefix(imp, Module+"/")
			if ours && !mayImport(l, to) {
				t.Errorf("%s imports %s, which layer %s does not allow", dir, to, l.Dir)
			}
			if ours && !isImporter(dir, to) {
				t.Errorf("%s imports %s, but is not among its Importers", dir, to)
			}
		}
	}
}

// TestTopLevelFoldersAreOrdered checks the rules, to which TestImportsPointOneWay holds the code.
func TestTopLevelFoldersAreOrdered(t *testing.T) {
	rank := func(dir string) int {
		top, _, _ := strings.Cut(dir, "/")
		i := slices.Index(TopLevel(), top)
		if i < 0 {
			t.Errorf("%s is in none of the top-level folders", dir)
		}
		return i
	}
	for _, l := range Layers() {
		own := rank(l.Dir)
		for _, to := range l.Imports {
			if rank(to) > own {
				t.Errorf("layer %s may import %s, against the order %v: move the shared code down", l.Dir, to, TopLevel())
			}
		}
	}
}

func TestInternalPackagesHaveSubjects(t *testing.T) {
	entries, err := os.ReadDir(filepath.Join(root(t), "clusterd", "internal"))
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range entries {
		if e.IsDir() && !slices.Contains(Subjects(), e.Name()) {
			t.Errorf("clusterd/internal/%s belongs below one of %v", e.Name(), Subjects())
		}
	}
}

func mayImport(l Layer, to string) bool {
	if own, _ := layerOf(to); own.Dir == l.Dir {
		return true
	}
	for _, d := range l.Imports {
		if within(to, d) {
			return true
		}
	}
	return false
}

func isImporter(from, to string) bool {
	var allowed []string
	for dir, importers := range Importers() {
		if within(to, dir) {
			allowed = append(append(allowed, dir), importers...)
		}
	}
	return allowed == nil || slices.ContainsFunc(allowed, func(dir string) bool { return within(from, dir) })
}

func TestRulesRefuseBackwardImports(t *testing.T) {
	for _, edge := range [][2]string{
		{"entities", "backend/raft/planner"},
		{"entities/commitlog", "entities/outbox"},
		{"entities/timerqueue", "entities/typed"},
		{"backend/raft", "backend/postgres/pgstore"},
		{"backend/raft/primary", "backend/raft"},
		{"backend/raft/primary", "backend/raft/routes"},
		{"backend/raft/routes", "backend/raft"},
		{"backend/postgres", "backend/raft/layout"},
		{"sharding/router", "entities/shardstate"},
	} {
		from, to := "clusterd/internal/"+edge[0], "clusterd/internal/"+edge[1]
		if l, _ := layerOf(from); mayImport(l, to) && isImporter(from, to) {
			t.Errorf("%s may import %s", from, to)
		}
	}
}

func TestClocklessSource(t *testing.T) {
	race.SkipPure(t)
	for _, f := range impuritiesOfLayers(t, func(l Layer) bool { return l.Clockless }) {
		if !strings.Contains(f, "import of sync") {
			t.Error(f)
		}
	}
}

func TestEveryLayerExists(t *testing.T) {
	pkgs := load(t)
	for _, l := range Layers() {
		found := false
		for _, p := range pkgs {
			found = found || p.dir() != "" && within(p.dir(), l.Dir)
		}
		if !found {
			t.Errorf("layer %s has no package", l.Dir)
		}
	}
}

func TestLibrariesStayLight(t *testing.T) {
	pkgs := load(t)
	for _, p := range pkgs {
		l, _ := layerOf(p.dir())
		if p.dir() == "" || l.Program {
			continue
		}
		for ban, why := range Bans() {
			if p.dir() == "clusterd/app" && ban == Module+"/clusterd/admin" {
				continue // it takes the place of a main function
			}
			if imp := firstWithin(ownDeps(pkgs, p), ban); imp != "" {
				t.Errorf("%s reaches %s: %s", p.dir(), imp, why)
			}
		}
	}
}

// actorModules are the other modules that a program of actors links. Most come with protoactor-go.
var actorModules = []string{
	"github.com/Workiva/go-datastructures",
	"github.com/asynkron/protoactor-go",
	"github.com/beorn7/perks",
	"github.com/cespare/xxhash/v2",
	"github.com/emirpasic/gods",
	"github.com/go-logr/logr",
	"github.com/go-logr/stdr",
	"github.com/google/uuid",
	"github.com/lithammer/shortuuid/v4",
	"github.com/lmittmann/tint",
	"github.com/munnerz/goautoneg",
	"github.com/orcaman/concurrent-map",
	"github.com/pandatix/go-abnf",
	"github.com/prometheus/client_golang",
	"github.com/prometheus/client_model",
	"github.com/prometheus/common",
	"github.com/prometheus/otlptranslator",
	"github.com/prometheus/procfs",
	"github.com/twmb/murmur3",
	"go.opentelemetry.io/auto/sdk",
	"go.opentelemetry.io/otel",
	"go.opentelemetry.io/otel/exporters/prometheus",
	"go.opentelemetry.io/otel/log",
	"go.opentelemetry.io/otel/metric",
	"go.opentelemetry.io/otel/sdk",
	"go.opentelemetry.io/otel/sdk/metric",
	"go.opentelemetry.io/otel/trace",
	"golang.org/x/sys",
	"google.golang.org/protobuf",
}

// nodeModules are those that a node adds, to read its configuration files and to lock the file of a lease.
var nodeModules = []string{"github.com/gofrs/flock", "golang.org/x/text"}

func TestActorsLinkNoFurtherModule(t *testing.T) {
	pkgs := load(t)
	ofNode := slices.Concat(actorModules, nodeModules)
	for dir, allowed := range map[string][]string{"actor": actorModules, "clusterd": ofNode, "clusterd/sharding": ofNode} {
		for _, dep := range pkgs[Module+"/"+dir].Deps {
			if p := pkgs[dep]; !p.Standard && p.dir() == "" && !slices.Contains(allowed, p.Module.Path) {
				t.Errorf("%s links module %s, through %s", dir, p.Module.Path, dep)
			}
		}
	}
}

// The entity runtime reaches storage only through its Backend interface.
func TestEntityRuntimeReachesNoStorage(t *testing.T) {
	runtime := load(t)[Module+"/clusterd/internal/entities"]
	for _, ban := range []string{"go.etcd.io", "github.com/cockroachdb", Module + "/clusterd/store"} {
		if imp := firstWithin(runtime.Deps, ban); imp != "" {
			t.Errorf("%s reaches %s", runtime.dir(), imp)
		}
	}
}

func TestOnlyTestsLinkTestCode(t *testing.T) {
	bans := SupportBans()
	for _, l := range Layers() {
		if l.Support {
			bans[Module+"/"+l.Dir] = "support code is for tests"
		}
	}
	pkgs := load(t)
	for _, p := range pkgs {
		l, _ := layerOf(p.dir())
		if p.dir() == "" || l.Support {
			continue
		}
		for ban, why := range bans {
			if imp := firstWithin(ownDeps(pkgs, p), ban); imp != "" {
				t.Errorf("%s reaches %s: %s", p.dir(), imp, why)
			}
		}
	}
}

// ownDeps returns the imports of p and of all packages of ours below it: what
// protoactor-go itself imports is not ours to choose.
func ownDeps(pkgs map[string]*pkg, p *pkg) []string {
	imports := append([]string(nil), p.Imports...)
	for _, d := range p.Deps {
		if dep := pkgs[d]; dep != nil && dep.dir() != "" {
			imports = append(imports, dep.Imports...)
		}
	}
	return imports
}

func firstWithin(imports []string, ban string) string {
	for _, imp := range imports {
		if within(imp, ban) {
			return imp
		}
	}
	return ""
}

func TestTopLevel(t *testing.T) {
	allowed := map[string]bool{}
	for name := range strings.FieldsSeq("go.mod go.sum internal actor mailbox remote clusterd seedjoin examples docs README.md LICENSE CHANGELOG.md CONTRIBUTING.md") {
		allowed[name] = true
	}
	entries, err := os.ReadDir(root(t))
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range entries {
		if !strings.HasPrefix(e.Name(), ".") && !allowed[e.Name()] {
			t.Errorf("%s does not belong at the top level", e.Name())
		}
	}
}

// TestDependenciesHaveReasons compares the direct requirements of go.mod with
// the lines of clusterd/architecture.md.
func TestDependenciesHaveReasons(t *testing.T) {
	doc, err := os.ReadFile(filepath.Join(root(t), "clusterd", "architecture.md"))
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command("go", "list", "-m", "-f", "{{if not (or .Main .Indirect)}}{{.Path}}{{end}}", "all")
	cmd.Dir = root(t)
	out, err := cmd.Output()
	if err != nil {
		t.Fatal(err)
	}
	for mod := range strings.FieldsSeq(string(out)) {
		if !bytes.Contains(doc, []byte("`"+mod+"`")) {
			t.Errorf("clusterd/architecture.md gives no reason for %s", mod)
		}
	}
}

// TestNestedModules checks that each nested module builds against this tree.
func TestNestedModules(t *testing.T) {
	top := root(t)
	err := filepath.WalkDir(top, func(name string, d os.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if d.IsDir() && strings.HasPrefix(d.Name(), ".") && name != top {
			return filepath.SkipDir
		}
		if d.Name() != "go.mod" || filepath.Dir(name) == top {
			return nil
		}
		rel, err := filepath.Rel(top, filepath.Dir(name))
		if err != nil {
			return err
		}
		up := path.Clean(strings.Repeat("../", strings.Count(filepath.ToSlash(rel), "/")+1))
		text, err := os.ReadFile(name)
		if err != nil {
			return err
		}
		if !bytes.Contains(text, []byte("module "+Module+"/"+filepath.ToSlash(rel)+"\n")) {
			t.Errorf("%s/go.mod: module path does not follow its folder", rel)
		}
		if !bytes.Contains(text, []byte("replace "+Module+" => "+up)) {
			t.Errorf("%s/go.mod: want replace %s => %s", rel, Module, up)
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}
