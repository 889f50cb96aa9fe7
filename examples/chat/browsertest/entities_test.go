package browsertest

import (
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/pando-go/pando/examples/internal/proctest"
)

// buildTestdata builds a program of testdata with the dependencies of the root module.
func buildTestdata(t *testing.T, name string) string {
	t.Helper()
	program := filepath.Join(t.TempDir(), name)
	build := exec.Command("go", "build", "-ldflags=-s", "-o", program, "examples/chat/browsertest/testdata/"+name+".go")
	build.Dir = root
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("build %s: %v\n%s", name, err, out)
	}
	return program
}

// startShop starts three nodes of testdata/shop.go, and then their load. item becomes the id, state and
// event of an order, and the request of a parked send.
func startShop(t *testing.T, item string) *store {
	t.Helper()
	ports := proctest.Ports(t, 6)
	s := &store{t: t, binary: buildTestdata(t, "shop"), listen: ports[:3], admin: ports[3:]}
	first := exec.Command(s.binary, s.listen[0], s.admin[0])
	input, err := first.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	defer input.Close()
	s.launch(first)
	for i := 1; i < len(s.listen); i++ {
		s.launch(exec.Command(s.binary, s.listen[i], s.admin[i], s.listen[0]))
	}
	s.ready()
	if _, err := io.WriteString(input, item); err != nil {
		t.Fatal(err)
	}
	return s
}

// click finds and clicks an element in one step, because the page redraws its lists.
func (p *page) click(selector string) {
	p.t.Helper()
	p.run(chromedp.Evaluate[chromedp.Void]("document.querySelector(`" + selector + "`).click()"))
}

// TestSystemEntityPage finds a hot and a stuck entity, and cleans up after a failed send.
func TestSystemEntityPage(t *testing.T) {
	const item = `<img src=x>&id=#?`
	chromium := browser(t)
	shop := startShop(t, item)
	p := openAdmin(t, chromium, shop.admin[0])
	p.says("h1", "shop")
	p.click("#cluster-tab")
	p.says("#log", shop.listen[2]+" is up") // before the page was opened
	p.says(".load", "CPU")
	p.says(".load", "MB")
	p.says("#problem-list", "An entity of the kind cart has been in one handler")
	p.says("#members", "unhealthy")
	p.picture("stuck-cluster")

	p.click("#activity-tab")
	p.says("#activity-gaps", "Enter the admin token")
	p.says("#methods", "wallet")
	p.omits("main", "flash-sale", "wholesale", "cart/grace")
	p.click("#entities-tab")
	p.says("#stuck", "Enter the admin token")
	p.omits("main", "cart/grace", "reserveStock", "sold_out")
	p.run(chromedp.SendKeys(chromedp.CSS("#unlock-token"), "wrong\r"))
	p.says("#unlock-error", wrongToken)
	p.run(chromedp.SendKeys(chromedp.CSS("#unlock-token"), adminToken+"\r"))

	p.click("#activity-tab")
	p.says("#busiest li:first-child", "cart/flash-sale")
	p.says("#slowest", "cart/wholesale")
	p.says("#queues", "cart/grace")
	p.says("#projections", "sales")
	p.click("#list-types")
	p.says("#types", "method charge")
	p.omits("#activity-view", "pando.")
	p.checkLayouts("activity")

	p.click("#entities-tab")
	p.says("#stuck", "cart/grace")
	p.click("#stuck a")
	p.says("#entity", "main.reserveStock")
	p.click("#entity-name a")
	p.browseRunning(item)

	p.click("#entities-tab")
	p.says("#parked", "sold_out")
	p.says("#failing-projections", "ledger_closed")
	p.click("#show-stacks")
	p.says("#stuck", "main.reserveStock")
	p.says("#ids", item)
	p.checkLayouts("stuck")
	p.click("#ids a[href*=img]")
	p.says("#entity-name", "order/"+item)
	for _, want := range []string{`"Customer": 9007199254740993`, "deadline", "card", "placed"} {
		p.says("#entity", want)
	}
	p.run(scheme("dark"))
	p.checkLayouts("entity-dark")

	p.click("#entities-tab")
	p.confirm(`#parked [aria-label^=Discard]`, "will never be handled")
	p.omits("#browse", "Parked sends")
	p.click("#activity-tab")
	p.confirm(`#projections button`, "the projection sales stops")
	p.says("#projections", "dropped")
}

// browseRunning pages through the carts, which are in memory, and opens the one whose ID begins with unusual.
func (p *page) browseRunning(unusual string) {
	search := func(prefix string) {
		p.run(chromedp.Focus(chromedp.CSS("#prefix")), chromedp.Evaluate[chromedp.Void](`document.activeElement.select()`), chromedp.KeyEvent(prefix+"\r"))
	}
	p.says("#ids", "Page 1")
	p.says("#ids code", "127.0.0.1:")
	p.checkLayouts("running")

	search("quiet-")
	p.omits("#ids", "guest", "grace", "sale", unusual)
	p.says("#ids", "Page 1")
	first := p.text("#ids a")
	p.click("#ids [aria-label=Next]")
	p.says("#ids", "Page 2")
	ids := strings.Split(first+" | "+p.text("#ids a"), " | ")
	if slices.Sort(ids); len(ids) != 30 || len(slices.Compact(ids)) != 30 {
		p.t.Errorf("got the IDs %q, want 30 different ones", ids)
	}
	search("nothing")
	p.says("#ids", "No running entity")

	p.rewrite("list", `body.entities ? { ...body, missing: [{ node: "10.0.0.9:7000", error: "it is unreachable" }] } : body`)
	search(unusual[:5])
	p.says("#ids", "10.0.0.9:7000 is not included: it is unreachable")
	p.says("#ids a", unusual)
	p.checkLayouts("running-unusual")
	p.click("#ids a")
	p.says("#entity-name", "cart/"+unusual)
	p.says("#entity", "In-memory entity on")
}

// confirm opens a command, checks its preview and runs it.
func (p *page) confirm(button, preview string) {
	p.t.Helper()
	p.click(button)
	p.click("#go")
	p.says("#effect:not([hidden])", preview)
	p.click("#go")
	p.run(chromedp.WaitNotVisible(chromedp.CSS("#command")))
}

func (p *page) writeScreenshot(path string) {
	p.t.Helper()
	p.run(chromedp.Evaluate[chromedp.Void](`scrollTo(0, 0)`))
	png := p.get(chromedp.FullScreenshot(100))
	if err := os.WriteFile(path, png, 0o644); err != nil {
		p.t.Fatal(err)
	}
}
