package browsertest

import (
	"fmt"
	"net/http"
	"strings"

	"github.com/chromedp/chromedp"
	"github.com/pando-go/pando/examples/internal/proctest"
)

const (
	imageTag   = "<img src=x>"
	wrongToken = "Wrong token. Use this node's PANDO_TOKEN."
)

// unlockAt enters the token, and goes to a fragment.
func (p *page) unlockAt(fragment string) {
	p.t.Helper()
	p.says("#kinds", "invoice")
	p.run(chromedp.SendKeys(chromedp.CSS("#unlock-token"), adminToken+"\r"), chromedp.WaitVisible(chromedp.CSS("#lock")),
		chromedp.Evaluate[chromedp.Void](fmt.Sprintf("location.hash = %q", fragment)))
}

// lock presses Lock, and waits for the reload.
func (p *page) lock() {
	p.t.Helper()
	p.click("#lock")
	p.run(chromedp.WaitReady(chromedp.CSS("#lock[hidden]")))
	p.says("#live", "live")
}

func (p *page) checkToken() {
	p.unlockAt("entities?kind=invoice&id=2027-000001")
	p.run(chromedp.Reload())
	p.says("#entity", `"Customer": "ada"`)

	p.run(chromedp.Evaluate[chromedp.Void](`sessionStorage.setItem(sessionStorage.key(0), "outdated")`), chromedp.Reload())
	p.says("#unlock-error", wrongToken)
	p.checkLocked()

	p.run(chromedp.SendKeys(chromedp.CSS("#unlock-token"), adminToken+"\r"))
	p.says("#entity", `"Customer": "ada"`)
	p.lock()
	p.checkLocked()
}

// checkLocked checks that the browser has no token, and can neither read nor change an entity.
func (p *page) checkLocked() {
	p.t.Helper()
	p.says("#entity", "Enter the admin token")
	p.omits("main", "Customer", "Delete")
	kept := p.get(chromedp.Evaluate[int](`sessionStorage.length + localStorage.length + document.cookie.length`))
	if kept > 0 {
		p.t.Error("the browser still stores the token")
	}
	for target, method := range map[string]string{
		"list?kind=invoice&states=true": "GET", "delete?kind=invoice&id=2027-000001": "POST", "cancel?kind=invoice&id=a&name=b": "POST", "retry?id=1": "POST",
	} {
		status := p.get(chromedp.Evaluate[int](fmt.Sprintf(`{ const r = new XMLHttpRequest(); r.open(%q, %q, false); r.send(); r.status }`, method, target)))
		if status != http.StatusUnauthorized {
			p.t.Errorf("%s %s: got status %d, want 401", method, target, status)
		}
	}
}

func (p *page) checkLabels(postgres bool) {
	if postgres {
		p.says("#kind-count", "cached from PostgreSQL")
		p.click("#cluster-tab")
		p.says("#members", "PostgreSQL, available")
		p.says("#members", "Entities in memory")
		p.says("#rates", "Entities in memory")
		p.omits("#members", "replica", "Drain")
	} else {
		p.says("#kind-count", fmt.Sprintf("%03d stored", (*invoices+1)%1000)) // although the restart has emptied the cache
		p.click("#cluster-tab")
		p.says("#members", "primary of 8")
		p.omits("main", "PostgreSQL", "in memory", "replica of 0")
	}
	p.checkLayouts("cluster")
}

func (p *page) checkPreviews(s *store) {
	s.call(p.t, "draft", "preview-large", strings.Repeat("x", 500_000), http.StatusOK)
	s.call(p.t, "draft", "preview-markup", imageTag, http.StatusOK)
	p.unlockAt("entities?kind=invoice&prefix=preview")
	p.says("#ids", `{"Customer":"`+imageTag+`"`)
	p.click("#ids summary")
	p.says("#ids", "500 kB more")
	if n := len(p.text("#ids")); n > 2000 {
		p.t.Errorf("two previews have %d bytes", n)
	}
	p.checkLayouts("list")
}

func (p *page) checkRequests(s *store) {
	s.call(p.t, "issue", "issued", imageTag, http.StatusOK)
	p.unlockAt("entities?kind=invoice&id=issued")
	p.says("[aria-label=Tasks]", imageTag)
	p.says("[aria-label=Timers]", imageTag)
	p.checkLayouts("entity")
	p.confirm("[aria-label=Timers] button", "deadline")
	p.omits("#entity", "Timers", "Loading")
}

func (p *page) checkFailedCall(s *store) {
	s.call(p.t, "mail", "blank", "", http.StatusInternalServerError)
	p.unlockAt("entities?kind=invoice&id=blank")
	p.says("#entity", "no recipient")
}

func (p *page) checkRetry(s *store) {
	s.call(p.t, "remind", "late", imageTag, http.StatusOK)
	p.unlockAt("entities?kind=invoice&prefix=late")
	p.says("#parked", "no recipient")
	p.click("#search-button")
	p.says("#ids", "no state")
	s.call(p.t, "draft", "late", "ada", http.StatusOK)
	p.click("#parked a")
	p.says(`#entity [aria-label="Parked sends"]`, imageTag)
	p.checkLayouts("entity")
	p.confirm("#entity [aria-label^=Retry]", "is sent again")
	p.saysAfterRefresh(`"Status": "reminded"`)
}

// saysAfterRefresh refreshes an entity's page until it shows a text.
func (p *page) saysAfterRefresh(want string) {
	p.t.Helper()
	proctest.Eventually(p.t, pageTime, func() error {
		p.click("#entity-refresh")
		p.says("#entity", "entity on")
		if got := p.text("#entity"); !strings.Contains(got, want) {
			return fmt.Errorf("got %q, want %q", got, want)
		}
		return nil
	})
}

func (p *page) checkDelete(s *store) {
	s.call(p.t, "draft", "mistake", "grace", http.StatusOK)
	p.unlockAt("entities?kind=invoice&id=mistake")
	p.says("#entity", "grace")
	p.click("#entity-delete")
	p.click("#go")
	p.says("#effect", "This would happen: invoice/mistake")
	p.picture("dry-run")
	// The second half of a double click on Preview is no confirmation.
	p.run(chromedp.Evaluate[chromedp.Void](`document.getElementById("go").dispatchEvent(new MouseEvent("click", { detail: 2, cancelable: true }))`))
	p.click("#cancel")
	p.saysAfterRefresh("grace")
	p.confirm("#entity-delete", "invoice/mistake")
	p.says("#entity", "has no stored state")
}

func (p *page) checkSnapshot() {
	p.rewrite("entities", `window.returned ? body : { ...body, missing: [{ node: "10.0.0.9:7000", error: "it is unreachable" }] }`)
	p.says("main", "10.0.0.9:7000 is not included")
	p.unlockAt("entities?kind=invoice&id=2027-000001")
	p.says("#entity", "Customer")
	p.says("#entity-page header", "Snapshot from")
	p.evaluate(`window.returned = true`)
	p.omits("main", "10.0.0.9:7000")
}

func (p *page) checkMistypedKind() {
	p.unlockAt("entities?kind=invioce&id=2027-000001")
	p.says("#entity", "unknown kind")
	p.omits("main", "Delete", "Nothing is stored")
}

func (p *page) checkListAfterReload() {
	p.unlockAt("entities?kind=invoice")
	p.says("#ids", "2027-000019")
	p.click("#ids [aria-label=Next]")
	p.says("#ids", "Page 2")
	p.run(chromedp.Reload())
	p.says("#ids tr:first-child", "2027-000020")
}

func (p *page) checkListAfterFailure() {
	p.rewrite("list", `window.repaired ? body : { error: "the shard has no primary" }`)
	p.unlockAt("entities?kind=invoice&prefix=2027")
	p.says("#ids", "Look up invoice/2027") // the answer for this prefix has arrived
	p.says("#ids", "the shard has no primary")
	p.evaluate(`window.repaired = true`)
	p.says("#ids", "2027-000019")
}
