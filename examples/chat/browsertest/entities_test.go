package browsertest

import (
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/pando-go/pando/examples/internal/proctest"
)

// startShop starts three nodes of testdata/shop.go, and then their load. item becomes the id, state and
// event of an order, and the request of a parked send.
func startShop(t *testing.T, item string) *store {
	t.Helper()
	ports := proctest.Ports(t, 6)
	s := &store{t: t, binary: filepath.Join(t.TempDir(), "shop"), listen: ports[:3], admin: ports[3:]}
	build := exec.Command("go", "build", "-ldflags=-s", "-o", s.binary, "examples/chat/browsertest/testdata/shop.go")
	build.Dir = root
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("build the shop: %v\n%s", err, out)
	}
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
	p.run(chromedp.Evaluate("document.querySelector(`"+selector+"`).click()", nil))
}

// TestSystemEntityPage finds a hot and a stuck entity, and cleans up after a failed send.
func TestSystemEntityPage(t *testing.T) {
	item := `<img src=x>&id=#?`
	if *update {
		item = "teapot"
	}
	chromium := browser(t)
	shop := startShop(t, item)
	p := openAdmin(t, chromium, shop.admin[0])
	p.says("h1", "shop")
	p.says("#log", shop.listen[2]+" is up") // before the page was opened
	p.says(".load", "CPU")
	p.says(".load", "MB")
	p.says("#problem-list", "cart/grace has been in one handler")
	p.says("#members", "unhealthy")
	p.picture("stuck-cluster")

	p.click("#entities-tab")
	p.says("#busiest li:first-child", "cart/flash-sale")
	p.says("#slowest", "cart/wholesale")
	p.says("#queues", "cart/grace")
	p.says("#methods", "wallet")
	p.says("#stuck", "cart/grace")
	p.click("#stuck a")
	p.says("#entity", "Enter the admin token")
	if text := p.text("main"); strings.Contains(text, "reserveStock") || strings.Contains(text, "sold_out") {
		t.Errorf("without the token, the page shows a stack or a parked send:\n%s", text)
	}
	p.run(chromedp.SendKeys("#unlock-token", "wrong\r", chromedp.ByQuery))
	p.says("#unlock-error", "not accepted")
	p.run(chromedp.SendKeys("#unlock-token", adminToken+"\r", chromedp.ByQuery))
	p.says("#entity", "main.reserveStock")
	p.click("#entity-panel header a")
	p.says("#parked", "sold_out")
	p.says("#projections", "sales")
	p.click("#show-stacks")
	p.says("#stuck", "main.reserveStock")
	p.click("#list-types")
	p.says("#types", "method charge")
	if *update {
		p.writeScreenshot(filepath.Join(root, "docs", "operations", "inspecting.png"))
	}

	p.run(chromedp.SetValue("#lookup-kind", "typed:order", chromedp.ByQuery), chromedp.SendKeys("#lookup-id", item+"\r", chromedp.ByQuery))
	p.says("#entity-name", "order/"+item)
	for _, want := range []string{`"Customer": 9007199254740993`, "deadline", "card", "placed"} {
		p.says("#entity", want)
	}
	p.run(scheme("dark"))
	p.picture("entity")
	p.run(scheme("light"), chromedp.EmulateViewport(375, 800))
	p.picture("entity-narrow")
	var images, overflow int
	p.run(chromedp.Evaluate(`document.querySelectorAll("main img").length`, &images),
		chromedp.Evaluate(`document.documentElement.scrollWidth - innerWidth`, &overflow))
	if images > 0 || overflow > 0 {
		t.Errorf("users' text became %d elements, and the narrow page is %d pixels too wide", images, overflow)
	}

	p.confirm(`#parked [aria-label^=Discard]`, "will never be handled")
	p.says("#parked", "No sends are parked")
	p.confirm(`#projections button`, "the projection sales stops")
	p.says("#projections", "dropped")
}

// confirm opens a command, checks its preview and runs it.
func (p *page) confirm(button, preview string) {
	p.t.Helper()
	p.click(button)
	p.click("#go")
	p.says("#effect", preview)
	p.click("#go")
	p.run(chromedp.WaitNotVisible("#command", chromedp.ByQuery))
}

func (p *page) writeScreenshot(path string) {
	p.t.Helper()
	var png []byte
	p.run(chromedp.Evaluate(`scrollTo(0, 0)`, nil), chromedp.FullScreenshot(&png, 100))
	if err := os.WriteFile(path, png, 0o644); err != nil {
		p.t.Fatal(err)
	}
}
