package browsertest

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/chromedp/cdproto/input"
	"github.com/chromedp/chromedp"

	"github.com/pando-go/pando/examples/internal/proctest"
)

const markup = `<img src=x onerror=alert(1)><b>&amp;`

func TestSystemDurableChat(t *testing.T) {
	chromium, program := browser(t), proctest.Build(t, "examples/durablechat")
	listen, web, dir := proctest.Ports(t, 3), proctest.Ports(t, 3), t.TempDir()
	var nodes [3]*proctest.Process
	start := func(which ...int) {
		for _, i := range which {
			nodes[i] = proctest.StartCommand(t, exec.Command(program,
				"-listen", listen[i], "-http", web[i], "-seeds", strings.Join(listen, ","), "-dir", filepath.Join(dir, fmt.Sprint(i))))
		}
		for _, i := range which {
			nodes[i].Says(backTime, "serving")
		}
	}
	start(0, 1, 2)
	ada, other := openChatter(t, chromium, web[0], "Ada"), openChatter(t, chromium, web[1], markup)
	ada.write(markup)
	agree(ada, other)

	ada.check("long line", checkLongLine)
	ada.check("late reply", func(p *page) {
		p.evaluate(`const original = fetch;
			fetch = async (url, options) => {
				const response = await original(url, options);
				if (options.method === "POST") await new Promise((resolve) => { fetch = original; window.release = resolve; });
				return response;
			}`)
		ada.write("late")
		p.says("#lines", "late")
		p.waitFor("window.release")
		defer p.evaluate("release()")
		p.wantTrue(`![...document.querySelectorAll("#unsent article")].some((e) => e.checkVisibility())`)
	})
	agree(ada, other)

	for _, victims := range [][]int{{0}, {1}, {2}, {0, 1, 2}} {
		ada.burst(10) // the kill interrupts these
		other.burst(10)
		for _, i := range victims {
			nodes[i].Kill()
		}
		ada.write(fmt.Sprint("without ", victims))
		other.write(fmt.Sprint("without ", victims))
		if len(victims) == 3 {
			ada.check("unsent lines outlast a change of room", checkRoomChangeWithoutNode)
		}
		if victims[0] == 2 {
			agree(ada, other) // neither page needs that node
		}
		start(victims...)
		t.Logf("after killing %v, both pages show the same %d lines", victims, len(agree(ada, other)))
	}

	ada.wantTrue("!" + asksBeforeClosing)

	// A reply is lost after its line was stored.
	ada.evaluate(`const original = fetch; 
		fetch = async (url, options) => {
			if (options.method !== "POST") return original(url, options);
			fetch = original;
			await original(url, options);
			throw new Error("lost");
		}`)
	ada.write("once")
	agree(ada, other)

	// A hidden page resumes from its cursor, or starts again if it has missed more than the history.
	for _, missed := range []int{2, 101} {
		other.setHidden(true)
		ada.burst(missed)
		ada.waitUntilSent()
		other.setHidden(false)
		other.waitFor(fmt.Sprintf(`document.querySelector("[data-seq='%d']")`, len(ada.written)+len(other.written)))
		if missed > 100 {
			other.run(chromedp.Click(chromedp.CSS("#earlier")))
		}
		agree(ada, other)
	}

	ada.waitFor(`!document.querySelector("img, b")`)
	if *update {
		writeChatScreenshot(ada, other)
	}

	other.enter(markup)
	other.say("hello")
	ada.waitFor(fmt.Sprintf(`document.querySelector("#rooms").textContent.includes(%q)`, markup))
	for _, c := range []*chatter{ada, other} {
		c.waitFor(`!document.querySelector("img, b") && !document.querySelector("#error").textContent`)
	}
}

// checkRoomChangeWithoutNode needs a page in the room "general", with unsent lines and no node.
func checkRoomChangeWithoutNode(p *page) {
	p.wantTrue(asksBeforeClosing)
	p.run(chromedp.SendKeys(chromedp.CSS("#join input"), "elsewhere\r"))
	p.says("h1", "elsewhere")
	p.says("#unsent", "Sending to general")
	p.checkLayouts("unsent")
	p.click(`#rooms a[href$=general]`)
	p.says("h1", "general")
}

func checkLongLine(p *page) {
	defer p.evaluate(`document.forms.compose.text.value = ""`)
	p.run(chromedp.Focus(chromedp.CSS("[data-testid=compose]")),
		send(input.InsertText, input.InsertTextParams{Text: strings.Repeat("x", 2500)}), chromedp.KeyEvent("\r"))
	p.says("#error", "2,500 characters")
	p.wantTrue(`document.forms.compose.text.value.length === 2500 && !document.querySelector("#scroller").innerText.includes("xxx")`)
}

// TestManualHasTheTestedSubscribe makes the tests of the durable chat cover the code that users copy.
func TestManualHasTheTestedSubscribe(t *testing.T) {
	script, err := os.ReadFile(filepath.Join(root, "examples/durablechat/static/api.js"))
	if err != nil {
		t.Fatal(err)
	}
	manual, err := os.ReadFile(filepath.Join(root, "docs/entities/live.md"))
	if err != nil {
		t.Fatal(err)
	}
	_, function, found := strings.Cut(string(script), "function subscribe(")
	if !found || !strings.Contains(string(manual), function) {
		t.Error("the function subscribe differs between api.js and live.md")
	}
}

// chatter is a page of the durable chat, with the lines that its user has written.
type chatter struct {
	*page
	user    string
	written []string
}

func openChatter(t *testing.T, browser context.Context, address, user string) *chatter {
	c := &chatter{page: newTab(t, browser, "http://"+address, 1000, 560), user: user}
	c.run(chromedp.SetValue(chromedp.CSS("#user"), user))
	return c
}

func (c *chatter) waitUntilSent() {
	c.t.Helper()
	proctest.Eventually(c.t, backTime, func() error {
		if n := c.get(chromedp.Evaluate[int](`document.querySelectorAll("#unsent article").length`)); n > 0 {
			return fmt.Errorf("%d lines of %s are not acknowledged", n, c.user)
		}
		return nil
	})
}

func (c *chatter) write(text string) {
	c.say(text)
	c.written = append(c.written, c.user+": "+text)
}

// burst submits n lines at once.
func (c *chatter) burst(n int) {
	script := `const form = document.forms.compose;`
	for range n {
		text := fmt.Sprint("line ", len(c.written))
		script += fmt.Sprintf(`form.text.value = %q; form.requestSubmit();`, text)
		c.written = append(c.written, c.user+": "+text)
	}
	c.evaluate(script)
}

func (c *chatter) enter(room string) {
	c.run(chromedp.SendKeys(chromedp.CSS("#join input"), room+"\r"))
	c.waitFor(fmt.Sprintf(`document.querySelector("h1").textContent === %q`, room))
	c.written = nil
}

// agree waits until every line is acknowledged, and both pages show each one once and in the same order.
func agree(a, b *chatter) (lines []string) {
	a.t.Helper()
	a.waitUntilSent()
	b.waitUntilSent()
	proctest.Eventually(a.t, backTime, func() error {
		lines = a.lines()
		for _, c := range []*chatter{a, b} {
			own := slices.DeleteFunc(slices.Clone(lines), func(line string) bool { return !strings.HasPrefix(line, c.user+": ") })
			if !slices.Equal(own, c.written) {
				return fmt.Errorf("got lines %q, want %q", own, c.written)
			}
		}
		return nil
	})
	b.shows(backTime, lines...)
	return lines
}

func writeChatScreenshot(ada, grace *chatter) {
	ada.enter("operations")
	grace.enter("operations")
	grace.user = "Grace"
	grace.run(chromedp.SetValue(chromedp.CSS("#user"), grace.user))
	for i, text := range []string{"I just killed all three nodes.", "I kept typing. Did my lines arrive?", "Yes, each of them once.", "And the older ones?", "They are all still in general."} {
		[]*chatter{ada, grace}[i%2].write(text)
		agree(ada, grace)
	}
	ada.waitFor(`document.querySelector("[aria-current] small").textContent === "5"`)
	ada.writeScreenshot(filepath.Join(root, "examples/durablechat/screenshot.png"))
}
