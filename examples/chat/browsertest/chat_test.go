package browsertest

import (
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"github.com/pando-go/pando/examples/internal/proctest"
)

// TestSystemChatPage checks the page on a healthy node.
func TestSystemChatPage(t *testing.T) {
	chromium, ports := browser(t), proctest.Ports(t, 4)
	address := startCluster(t, ports[:2], ports[2:]).http[0]
	ada := open(t, chromium, address, "go", "Ada")
	ada.say("hello")
	ada.shows(upTime, "Ada: hello")
	welcome := func(t *testing.T) *page {
		p := newTab(t, chromium, "http://"+address, 1440, 860)
		p.waitFor(`document.querySelector("#hello").open`)
		return p
	}

	t.Run("welcome dialog passes the focus on", func(t *testing.T) {
		p := welcome(t)
		p.run(chromedp.KeyEvent("Grace\r"))
		p.waitForRoom()
		p.wantTrue(`document.activeElement.id === "compose"`)
	})
	t.Run("room asks for a missing name", func(t *testing.T) {
		p := welcome(t)
		p.run(chromedp.KeyEvent(kb.Escape))
		p.evaluate(`document.querySelector("#hello").close()`) // the browser may let the page refuse Escape once
		p.waitFor(`document.querySelector("[data-room=go]")`)
		p.click("[data-room=go] button")
		p.waitFor(`document.querySelector("#hello").open && document.querySelector("#hello-room").value === "go"`)
		p.omits("main", "connection is lost", "Nobody has said")
		p.run(chromedp.KeyEvent("Grace\r"))
		p.shows(upTime, "Ada: hello")
	})
	ada.check("room button keeps the focus", func(p *page) {
		p.run(chromedp.Focus(chromedp.CSS("[data-room=go] button")))
		open(p.t, chromium, address, "another", "Ken")
		p.says("[data-room=another] .n", "1")
		p.wantTrue(`document.activeElement.matches("[data-room=go] button")`)
	})
	ada.check("right-to-left text", func(p *page) {
		p.evaluate(`document.querySelector("#compose").value = "שלום Pando עולם"`)
		p.say("")
		p.says("[data-seq]", "עולם")
		p.wantTrue(`getComputedStyle(document.querySelector("[data-seq]:last-child .text")).direction === "rtl"`)
	})
	ada.check("links", func(p *page) {
		p.say("(see http://127.0.0.1/Go_(game), or http://127.0.0.1/a).")
		p.says("[data-seq]", "game")
		if got, want := p.text("[data-seq] a"), "http://127.0.0.1/Go_(game) | http://127.0.0.1/a"; got != want {
			p.t.Errorf("got links %q, want %q", got, want)
		}
	})
	ada.check("namesake", func(p *page) {
		open(p.t, chromium, address, "go", "Ada").say("I am Ada too")
		p.says("[data-seq]:not(.mine)", "I am Ada too")
		p.run(chromedp.Reload())
		p.says(".mine", "hello")
	})
	ada.check("draft stays in its room", func(p *page) {
		p.run(chromedp.SendKeys(chromedp.CSS("#compose"), "draft"))
		p.goTo("elsewhere")
		p.wantTrue(`document.querySelector("#compose").value === ""`)
		p.goTo("go")
		p.wantTrue(`document.querySelector("#compose").value === "draft"`)
	})
	ada.check("contrast", (*page).checkContrast)
	ada.check("phone", (*page).checkPhone)
	ada.check("seventh tab", func(p *page) {
		// All tabs share six connections to a node. These five streams stand in for five more tabs.
		p.evaluate(`window.streams = Array.from({ length: 5 }, () => new EventSource("/events"))`)
		p.waitFor(`streams.every((s) => s.readyState === EventSource.OPEN)`)
		p.setHidden(true)
		open(p.t, chromium, address, "go", "Linus").says("#members", "you are here")
	})
}

// goTo enters a room of the chat.
func (p *page) goTo(room string) {
	p.t.Helper()
	p.run(chromedp.SendKeys(chromedp.CSS("#newroom-name"), room+"\r"))
	p.says("#room-name", room)
}

// checkContrast checks each visible text against the nearest background, in both color schemes.
func (p *page) checkContrast() {
	p.says("[data-seq]", "hello")
	p.says("[data-room=go] small", ":") // the lobby has named the room's node
	for _, name := range []string{"dark", "light"} {
		p.run(scheme(name))
		p.waitFor(`document.getAnimations().length === 0`)
		faint := p.get(chromedp.Evaluate[[]string](`{
			const luminance = (color) => color.match(/[\d.]+/g).slice(0, 3).map((c) => c / 255)
				.reduce((sum, c, i) => sum + [0.2126, 0.7152, 0.0722][i] * (c <= 0.04045 ? c / 12.92 : ((c + 0.055) / 1.055) ** 2.4), 0.05);
			const behind = (e) => getComputedStyle(e).backgroundColor.startsWith("rgba") ? behind(e.parentElement) : getComputedStyle(e).backgroundColor;
			[...document.querySelectorAll("body :not(svg *)")].filter((e) => {
				if (!e.checkVisibility() || ![...e.childNodes].some((n) => n.data?.trim())) return false;
				const ratio = luminance(getComputedStyle(e).color) / luminance(behind(e));
				return Math.max(ratio, 1 / ratio) < 4.5;
			}).map((e) => e.textContent);
		}`))
		if len(faint) > 0 {
			p.t.Errorf("%s: the contrast of %q is below 4.5:1", name, faint)
		}
		p.picture(name)
	}
}
