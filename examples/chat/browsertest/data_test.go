package browsertest

import (
	"flag"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/pando-go/pando/clusterd/entity/postgres/postgrestest"
	"github.com/pando-go/pando/examples/internal/proctest"
)

var invoices = flag.Int("invoices", 200, "`number` of entities in TestSystemDataPage, at least 200")

// onBothBackends runs a test with the URL of an empty database, and with "" for the embedded backend.
func onBothBackends(t *testing.T, test func(t *testing.T, database string)) {
	t.Run("embedded", func(t *testing.T) { test(t, "") })
	t.Run("postgres", func(t *testing.T) { test(t, postgrestest.Database(t)) })
}

// startBilling has testdata/billing.go create its entities, and restarts it.
func startBilling(t *testing.T, program, database, text string) *store {
	t.Helper()
	dir, ports := t.TempDir(), proctest.Ports(t, 3)
	start := func(args ...string) *proctest.Process {
		cmd := exec.Command(program, args...)
		cmd.Dir, cmd.Env = dir, []string{"PANDO_TOKEN=" + adminToken, "PANDO_ADMIN=" + ports[0], "PANDO_HTTP=" + ports[1]}
		if database != "" {
			cmd.Env = append(cmd.Env, "PANDO_POSTGRES="+database, "PANDO_ADDRESS="+ports[2])
		}
		return proctest.StartCommand(t, cmd)
	}
	first := start(fmt.Sprint(*invoices), text)
	first.Says(3*pageTime, "all entities exist")
	if err := first.Cmd.Process.Signal(os.Interrupt); err != nil {
		t.Fatal(err)
	}
	first.Ends(pageTime)
	s := &store{t: t, admin: ports[:1], clients: ports[1:2], nodes: []*proctest.Process{start()}}
	s.ready()
	return s
}

// call runs a command of an invoice through the first node of testdata/billing.go.
func (s *store) call(t *testing.T, method, id, request string, wantStatus int) {
	t.Helper()
	proctest.Eventually(t, pageTime, func() error {
		response, err := http.Post("http://"+s.clients[0]+"/"+method+"/"+id, "text/plain", strings.NewReader(request))
		if err != nil {
			return err
		}
		defer response.Body.Close()
		if response.StatusCode != wantStatus {
			return fmt.Errorf("%s %s: got %s, want %d", method, id, response.Status, wantStatus)
		}
		return nil
	})
}

// TestSystemDataPage uses the admin page as the developer of an application does.
func TestSystemDataPage(t *testing.T) {
	text := `<img src=x>&id=#?%+/é` + strings.Repeat("w", 60)
	if *update {
		text = "acme-1042"
	}
	chromium, program := browser(t), buildTestdata(t, "billing")
	onBothBackends(t, func(t *testing.T, database string) {
		s := startBilling(t, program, database, text)
		inNewTab := func(name string, check func(*page)) {
			t.Run(name, func(t *testing.T) { check(openAdmin(t, chromium, s.admin[0])) })
		}
		inNewTab("browse", func(p *page) { p.browse(text) })
		inNewTab("token", (*page).checkToken)
		inNewTab("labels", func(p *page) { p.checkLabels(database != "") })
		inNewTab("previews", func(p *page) { p.checkPreviews(s) })
		inNewTab("requests", func(p *page) { p.checkRequests(s) })
		inNewTab("failure", func(p *page) { p.checkFailedCall(s) })
		inNewTab("retry", func(p *page) { p.checkRetry(s) })
		inNewTab("delete", func(p *page) { p.checkDelete(s) })
		if database == "" {
			return // the rest does not depend on the backend, and TestSystemAdminPageInOutages uses the embedded one
		}
		inNewTab("held Enter", func(p *page) { p.checkHeldEnterOnDelete(s) })
		inNewTab("wrong token", (*page).checkWrongToken)
		inNewTab("token in a dialog", (*page).checkTokenInDialog)
		inNewTab("snapshot", (*page).checkSnapshot)
		inNewTab("error after Cancel", (*page).checkErrorAfterCancel)
		inNewTab("mistyped kind", (*page).checkMistypedKind)
		inNewTab("list after a reload", (*page).checkListAfterReload)
		inNewTab("list after a failure", (*page).checkListAfterFailure)
	})
}

func (p *page) browse(text string) {
	failure := "429 quota exceeded for " + text
	p.says("#failing", "Enter the admin token")
	p.says("#kinds", "invoice")
	p.omits("main", "2027-", "quota", text)
	p.checkLayouts("locked")
	p.run(chromedp.SendKeys(chromedp.CSS("#unlock-token"), adminToken+"\r"))
	p.says("#failing", failure) // without a click, and long before the task is overdue
	p.says("#ids", "2027-000019")
	p.omits("main", "pando.", "overdue", "Parked sends", "Stuck handlers", "projections")
	p.checkLayouts("front")
	if *update {
		p.writeScreenshot(filepath.Join(root, "docs", "operations", "inspecting.png"))
	}
	p.browseIDs(text)

	p.click("#failing a")
	p.says("#entity-name", "invoice/"+text)
	p.says("#entity > :first-child", failure)
	p.says("[aria-label=State]", `"Customer": "`+text+`"`)
	p.browseRecords(text)

	p.lock() // keeps the entity
	p.says("#entity", "Enter the admin token")
	p.omits("main", "quota", "Customer", "seat-")
	p.run(chromedp.SendKeys(chromedp.CSS("#unlock-token"), adminToken+"\r"))
	p.says("#entity", failure)

	p.lock()
	p.run(chromedp.Evaluate[chromedp.Void](`location.hash = "token=` + adminToken + `"`))
	p.says("#failing", failure)
	address := p.get(chromedp.Location())
	if strings.Contains(address, adminToken) {
		p.t.Errorf("the token remains in the address %s", address)
	}
	p.rewrite("entities", `({ ...body, overdue: { ...body.failing, count: 1200 }, failing: { count: 0 } })`)
	p.says("#failing-count", "1 of 1,200")
	p.says("#failing", "overdue")
	p.says("#failing", failure)

	p.browseOtherKinds()
	p.checkRecoveryCommands()
}

func (p *page) browseIDs(unusual string) {
	p.click("#ids [aria-label=Next]")
	p.says("#ids tr:first-child", "2027-000020")
	p.click("#ids a")
	p.says("#entity", `"Status": "draft"`)
	p.run(chromedp.Evaluate[chromedp.Void](`history.back()`), chromedp.WaitVisible(chromedp.CSS("#ids [aria-busy=false]")))
	p.says("#ids", "Page 2")
	p.click("#ids [aria-label=Previous]")
	p.says("#ids tr:first-child", "2027-000000")
	for _, search := range []struct{ prefix, want string }{{"2027-00019", "2027-000199"}, {"nothing", "No ID starts with"}, {unusual[:5], unusual}} {
		p.run(chromedp.Focus(chromedp.CSS("#prefix")), chromedp.Evaluate[chromedp.Void](`document.activeElement.select()`), chromedp.KeyEvent(search.prefix))
		p.says("#ids", search.want)
		p.omits("#ids", "2027-000000", "Next")
	}
	p.checkLayouts("search")
}

// browseRecords pages through 55 items and events, which are more than a lookup returns.
func (p *page) browseRecords(text string) {
	const items, events = `[aria-label="Map lines"] `, "[aria-label=History] "
	p.says(items, "01-"+text)
	p.says(events, "seat-55")
	p.click(events + "summary")
	p.says(events+"pre", `"Product": "seat-55 for `+text)
	p.omits("#entity", "are shown")
	p.checkLayouts("entity")
	for skipped := 10; skipped < 55; skipped += 10 {
		p.click(items + "[aria-label=Next]")
		p.click(events + "[aria-label=Older]")
		p.says(items+"tr:first-child", fmt.Sprintf("seat-%02d", 1+skipped))
		p.says(events+"tr:first-child", fmt.Sprintf("seat-%02d", 55-skipped))
	}
	p.says("#entity button:disabled", "Next | Older")
	p.click(items + "header button")
	p.says(items+"tr:first-child", "seat-55")

	p.rewrite("dump", `window.repaired ? body : { error: "the shard has no primary" }`)
	p.click("#entity-refresh")
	p.says(events, "the shard has no primary")
	p.evaluate(`window.repaired = true`)
	p.says(events, "seat-55")
}

func (p *page) browseOtherKinds() {
	p.click("#kinds a[href$=plan]")
	p.says("#ids", "No entity of this kind")
	p.click("#more-kinds summary")
	p.says("#other-kinds", "coupon retired")
	p.click(`#other-kinds a[href$=".job"]`)
	p.says("#listing-title", "pando.job")
	p.says("#ids", "No entity of this kind")
	p.click("#other-kinds a[href$=coupon]")
	p.says("#ids", "spring")
	p.checkLayouts("retired")
	p.click("#ids a")
	p.says("#entity", "ten percent")
}

func (p *page) checkRecoveryCommands() {
	p.click("#cluster-tab")
	p.says("main", "Commands for the whole cluster")
	p.omits("main", "Recover", "Stop the whole", "Remove…")
	p.checkLayouts("cluster")
	p.rewrite("overview", `({ ...body, problems: [], absent_seeds: ["10.0.0.3:7000"] })`)
	p.says("#problem-list", "that are not members: 10.0.0.3:7000")
	p.omits("#problem-list", "No problems")
	p.checkLayouts("absent-seed")
	p.rewrite("overview", `({ ...body, problems: [{ code: "quorum_lost", text: "no quorum", urgent: true }] })`)
	p.says("main", "Recover from a lost quorum")
	p.omits("main", "Stop the whole")
}

// rewrite replaces the responses of a route with a JavaScript expression of their body, until the next
// reload. It stands in for states that take too long to reach.
func (p *page) rewrite(route, expression string) {
	p.t.Helper()
	p.run(chromedp.Evaluate[chromedp.Void](fmt.Sprintf(`{
		const plain = fetch;
		window.fetch = async (url, options) => {
			const response = await plain(url, options);
			return url.split("?")[0] === %q ? Response.json(await response.json().then((body) => %s)) : response;
		};
	}`, route, expression)))
}

// omits waits until an element shows none of some texts.
func (p *page) omits(selector string, texts ...string) {
	p.t.Helper()
	proctest.Eventually(p.t, pageTime, func() error {
		got := p.text(selector)
		for _, text := range texts {
			if strings.Contains(got, text) {
				return fmt.Errorf("%s: got %q, want no %q", selector, got, text)
			}
		}
		return nil
	})
}

// checkLayouts checks that the page fits a narrow and a wide window, and that no text has become an image.
func (p *page) checkLayouts(name string) {
	p.t.Helper()
	for _, width := range []int64{375, 1280} {
		p.run(chromedp.EmulateViewport(width, 760))
		images := p.get(chromedp.Evaluate[int](`document.querySelectorAll("main img:not(.empty img)").length`))
		overflow := p.get(chromedp.Evaluate[int](`document.documentElement.scrollWidth - innerWidth`))
		if images > 0 || overflow > 0 {
			p.t.Errorf("%s at %d pixels: users' text became %d elements, and the page is %d pixels too wide", name, width, images, overflow)
		}
		p.picture(fmt.Sprint(name, "-", width))
	}
}
