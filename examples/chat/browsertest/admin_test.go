package browsertest

import (
	"context"
	"flag"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
	"github.com/pando-go/pando/examples/internal/proctest"
)

var pictures = flag.String("pictures", "", "`folder` for screenshots")

// pageTime is how long a page may take to tell what is so: the machine may be busy.
const pageTime = 2 * time.Minute

const adminToken = "0123456789abcdef"

// store is a cluster of processes that serve the admin page.
type store struct {
	t                      *testing.T
	binary                 string
	listen, clients, admin []string
	nodes                  []*proctest.Process
}

// startStore starts three nodes; there are addresses for six.
func startStore(t *testing.T) *store {
	t.Helper()
	all := proctest.Ports(t, 18)
	s := &store{t: t, binary: proctest.Build(t, "examples/kv"), listen: all[:6], clients: all[6:12], admin: all[12:]}
	for range 3 {
		s.start()
	}
	s.ready()
	return s
}

func (s *store) start() {
	s.t.Helper()
	i := len(s.nodes)
	s.launch(exec.Command(s.binary, "node", "-listen", s.listen[i], "-clients", s.clients[i], "-admin", s.admin[i],
		"-seeds", s.listen[0]+","+s.listen[1], "-zone", "<i>a</i>", "-proxy", "-q"))
}

func (s *store) launch(node *exec.Cmd) {
	s.t.Helper()
	node.Env = append(os.Environ(), "PANDO_TOKEN="+adminToken)
	s.nodes = append(s.nodes, proctest.StartCommand(s.t, node))
}

func (s *store) ready() {
	s.t.Helper()
	for i := range s.nodes {
		proctest.Eventually(s.t, pageTime, func() error {
			resp, err := http.Get("http://" + s.admin[i] + "/ready")
			if err == nil {
				defer resp.Body.Close()
				if resp.StatusCode != http.StatusOK {
					text, _ := io.ReadAll(resp.Body) // told below as far as it came
					err = fmt.Errorf("%s: %s", s.admin[i], text)
				}
			}
			return err
		})
	}
}

// write has keys set on all shards until ctx ends.
func (s *store) write(ctx context.Context) {
	conn, err := net.Dial("tcp", s.clients[0])
	if err != nil {
		s.t.Error(err)
		return
	}
	go func() { _, _ = io.Copy(io.Discard, conn) }() // ends with the connection
	go func() {
		defer conn.Close()
		for i := 0; ctx.Err() == nil; i++ {
			fmt.Fprintf(conn, "SET k%d %d\r\n", i%5000, i)
			time.Sleep(2 * time.Millisecond)
		}
	}()
}

// openAdmin opens the admin page of node 0.
func openAdmin(t *testing.T, browser context.Context, address string) *page {
	t.Helper()
	return newTab(t, browser, "http://"+address+"/", 1280, 900)
}

// text is what an element shows.
func (p *page) text(selector string) string {
	p.t.Helper()
	return p.get(chromedp.Evaluate[string](fmt.Sprintf(`[...document.querySelectorAll(%q)].map((e) => e.innerText).join(" | ")`, selector)))
}

// says waits until an element shows a text.
func (p *page) says(selector, want string) {
	p.t.Helper()
	proctest.Eventually(p.t, pageTime, func() error {
		if got := p.text(selector); !strings.Contains(got, want) {
			return fmt.Errorf("%s: got %q, want %q", selector, got, want)
		}
		return nil
	})
}

// command presses a button by keyboard.
func (p *page) command(selector string) {
	p.t.Helper()
	p.run(chromedp.Focus(chromedp.CSS(selector)), chromedp.KeyEvent("\r"), chromedp.WaitVisible(chromedp.CSS("#go")))
}

// confirmByKeyboard moves from a command's preview past Cancel to its button, and presses that.
func (p *page) confirmByKeyboard() {
	p.t.Helper()
	p.run(chromedp.KeyEvent("\t\t\r"))
}

func (p *page) picture(name string) {
	p.t.Helper()
	if *pictures == "" {
		return
	}
	shot := chromedp.FullScreenshot(100)
	if name == "dry-run" { // a dialog lies over the window, not over all of the page
		shot = chromedp.CaptureScreenshot()
	}
	p.run(chromedp.Evaluate[chromedp.Void](`scrollTo(0, 0)`))
	png := p.get(shot)
	if err := os.WriteFile(filepath.Join(*pictures, strings.ReplaceAll(p.t.Name(), "/", "-")+"-"+name+".png"), png, 0o644); err != nil {
		p.t.Fatal(err)
	}
}

// TestSystemAdminPage looks after a cluster as an operator does: a kill, a scale-out, a leave
// and a drain, by keyboard.
func TestSystemAdminPage(t *testing.T) {
	chromium := browser(t)
	nodes := startStore(t)
	if *pictures != "" {
		nodes.write(t.Context())
	}
	p := openAdmin(t, chromium, nodes.admin[0])
	p.says("[data-testid=summary]", "3 members")
	p.says("[data-testid=members]", "zone <i>a</i>") // text of users stays text
	p.click(".whole summary")
	p.lateDryRun()
	p.command("#whole button")
	p.run(chromedp.KeyEvent("\r"))
	p.says("[data-testid=effect]", "already finalized")
	p.confirmByKeyboard()
	p.says("[data-testid=problems]", "No problems found")
	p.rest("three-nodes")
	p.run(scheme("dark"))
	p.pause(time.Second)
	p.picture("three-nodes-dark")
	p.run(scheme("light"))

	nodes.nodes[2].Kill()
	p.says("[data-testid=log]", "is unreachable")
	p.pause(600 * time.Millisecond) // it is removed after a second or more
	p.picture("kill")
	p.says("[data-testid=summary]", "2 members")
	p.says("#removed", nodes.listen[2])
	for range 3 {
		nodes.start()
	}
	p.says("[data-testid=summary]", "5 members")
	p.pause(3 * time.Second)
	p.picture("scale-out")
	p.rest("five-nodes")

	gone := nodes.listen[5]
	p.says("[data-testid=members]", gone)
	p.command(fmt.Sprintf("[data-address=%q] button", gone))
	p.run(chromedp.KeyEvent("\r"))
	p.says("[data-testid=effect]", gone+" hands off")
	p.picture("dry-run")
	p.says("[data-testid=members]", gone) // a dry run changes nothing
	p.confirmByKeyboard()
	p.says("[data-testid=summary]", "4 members")

	drained := nodes.listen[4]
	p.command(fmt.Sprintf(`[aria-label="Drain %s"]`, drained))
	p.run(chromedp.KeyEvent("\r"))
	p.says("[data-testid=effect]", drained+" copies its replicas")
	p.confirmByKeyboard()
	p.says("[data-testid=effect]", "are left to copy")
	p.says("[data-testid=log]", drained+" is drained")
	p.says("[data-testid=summary]", "3 members")

	p.run(chromedp.EmulateViewport(375, 800))
	p.rest("narrow")
	wide := p.get(chromedp.Evaluate[int](`document.documentElement.scrollWidth - innerWidth`))
	if wide > 0 {
		t.Errorf("in a narrow window the page is %d pixels too wide", wide)
	}
	faults := p.get(chromedp.Evaluate[[]string](`performance.getEntriesByType("resource").map((e) => e.name).filter((n) => !n.startsWith(location.origin))`))
	if len(faults) > 0 {
		t.Errorf("the page loads %q from elsewhere", faults)
	}
}

// lateDryRun has the answer to a dry run come when its dialog has given way to that of another
// command, which one key must not carry out then.
func (p *page) lateDryRun() {
	p.t.Helper()
	p.run(chromedp.Evaluate[chromedp.Void](`{
		const plain = fetch;
		window.fetch = (url, how) => how?.method !== "POST" ? plain(url, how) : new Promise((resolve) => {
			window.fetch = plain;
			window.answer = () => resolve({ json: () => ({ text: "of the first" }) });
		});
	}`))
	p.command("#whole button")
	p.run(chromedp.KeyEvent(adminToken+"\r"), chromedp.Poll[chromedp.Void](`window.answer !== undefined`), chromedp.Click(chromedp.CSS("#cancel")))
	p.command("#whole button:last-child")
	p.run(chromedp.Evaluate[chromedp.Void](`answer()`), chromedp.WaitEnabled(chromedp.CSS("#go")))
	if got, want := p.text("#go"), "Preview"; got != want {
		p.t.Fatalf("after the dry run of another command the button says %q, want %q", got, want)
	}
	p.run(chromedp.Click(chromedp.CSS("#cancel")))
}

// rest takes a picture once the curves have some points.
func (p *page) rest(name string) {
	p.t.Helper()
	p.pause(12 * time.Second)
	p.picture(name)
}

// pause lets the page change before a picture.
func (p *page) pause(d time.Duration) {
	p.t.Helper()
	if *pictures != "" {
		p.run(chromedp.Sleep(d))
	}
}
