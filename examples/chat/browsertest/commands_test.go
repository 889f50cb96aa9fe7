package browsertest

import (
	"net/http"

	"github.com/chromedp/chromedp"
)

// checkHeldEnter presses Enter on a command's button, and keeps pressing it after the preview.
func (p *page) checkHeldEnter(button string) {
	p.evaluate(`const plain = fetch;
		window.confirmed = false;
		window.fetch = (url, options) => {
			if (options?.body?.get("dry-run") !== "false") return plain(url, options);
			window.confirmed = true;
			return Promise.reject();
		};
		window.restore = () => { window.fetch = plain; };`)
	defer p.evaluate(`restore(); document.querySelector("#command").close()`)
	p.run(chromedp.Focus(chromedp.CSS(button)), chromedp.KeyEvent("\r\r"))
	p.says("#effect", "This would happen")
	p.run(chromedp.KeyEvent("\r\r\r"))
	p.wantTrue(`!confirmed && document.querySelector("#command").open`)
	p.picture("dry-run")
}

func (p *page) checkHeldEnterOnDelete(s *store) {
	s.call(p.t, "draft", "precious", "grace", http.StatusOK)
	p.unlockAt("entities?kind=invoice&id=precious")
	p.says("#entity", "grace")
	p.checkHeldEnter("#entity-delete")
}

// openShutdown opens a command on a locked page.
func (p *page) openShutdown() {
	p.t.Helper()
	p.says("#kinds", "invoice")
	p.click("#cluster-tab")
	p.says(".whole", "whole cluster")
	p.click(".whole summary")
	p.command("#whole button:last-child")
}

func (p *page) checkWrongToken() {
	p.openShutdown()
	for _, token := range []string{"wrong", "naïve€"} {
		p.evaluate(`document.querySelector("#effect").textContent = ""`)
		p.run(chromedp.KeyEvent(token + "\r"))
		p.says("#effect", wrongToken)
		p.wantTrue(`document.querySelector("#token").value === "" && document.querySelector("#lock").hidden`)
	}
	p.click("#cancel")
	p.click("#entities-tab")
	p.run(chromedp.SendKeys(chromedp.CSS("#unlock-token"), "naïve€\r"))
	p.says("#unlock-error", wrongToken)
}

func (p *page) checkTokenInDialog() {
	p.openShutdown()
	p.run(chromedp.KeyEvent(adminToken)) // and no preview
	p.click("#cancel")
	p.waitFor(`document.querySelector("#token").value === ""`)

	p.command("#whole button:last-child")
	p.run(chromedp.KeyEvent(adminToken + "\r"))
	p.says("#effect", "This would happen")
	p.click("#cancel")
	p.wantTrue(`document.querySelector("#lock").checkVisibility() && document.querySelector("#token").value === ""`)
	p.lock()
	p.click("#whole button:last-child")
	p.wantTrue(`document.activeElement.id === "token" && document.activeElement.value === ""`)
}

func (p *page) checkErrorAfterCancel() {
	p.unlockAt("entities?kind=invoice&id=2027-000001")
	p.says("#entity", "Customer")
	p.click("#entity-delete")
	p.click("#go")
	p.says("#effect", "This would happen")
	p.evaluate(`const plain = fetch;
		window.fetch = (url, options) => url !== "delete" ? plain(url, options) : new Promise((resolve) => {
			window.fail = () => resolve(Response.json({ error: "the disk is full" }, { status: 409 }));
		});`)
	p.click("#go")
	p.click("#cancel")
	p.evaluate("fail()")
	p.says("main", "Delete invoice/2027-000001: the disk is full")
}
