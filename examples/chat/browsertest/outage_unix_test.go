//go:build unix

package browsertest

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os/exec"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/chromedp/cdproto/security"
	"github.com/chromedp/chromedp"

	"github.com/pando-go/pando/clusterd/entity/postgres/postgrestest"
	"github.com/pando-go/pando/examples/internal/proctest"
)

// whilePaused pauses a node until an element shows a text. That takes 7 s at most, unless the machine is busy.
func (p *page) whilePaused(node *proctest.Process, selector, want string) {
	p.t.Helper()
	signal(p.t, node, syscall.SIGSTOP)
	defer signal(p.t, node, syscall.SIGCONT)
	start := time.Now()
	p.says(selector, want)
	took := time.Since(start).Round(time.Second / 10)
	p.t.Logf("the page has noticed the pause after %v", took)
	if took > 20*time.Second {
		p.t.Error("want a few seconds")
	}
}

func TestSystemDurableChatNoticesOutages(t *testing.T) {
	t.Parallel() // it mostly waits
	chromium, database, ports := browser(t), postgrestest.Start(t), proctest.Ports(t, 2)
	node := proctest.StartCommand(t, exec.Command(proctest.Build(t, "examples/durablechat"),
		"-listen", ports[0], "-http", ports[1], "-seeds", ports[0], "-postgres", database.URL()))
	node.Says(backTime, "serving")
	ada := openChatter(t, chromium, ports[1], "Ada")
	ada.enter("release planning")
	ada.write("one")
	ada.shows(backTime, ada.written...)

	ada.check("phone", func(p *page) {
		p.run(chromedp.EmulateViewport(320, 568))
		p.wantTrue(`document.querySelector("h1").scrollWidth <= document.querySelector("h1").clientWidth`)
		p.checkLayouts("connected")
	})
	ada.check("paused node", func(p *page) {
		p.says("#connection", "Connected")
		p.whilePaused(node, "#connection", "Connecting")
		p.says("#connection", "Connected")
	})
	ada.check("stopped database", func(p *page) {
		database.Crash()
		start := time.Now()
		p.says("#connection", "unavailable")
		p.t.Logf("the page has noticed the outage after %v", time.Since(start).Round(time.Second/10))
		p.picture("unavailable")
	})
	ada.write("two")
	database.Restart(t)
	ada.shows(backTime, ada.written...)
	ada.says("#connection", "Connected")
}

// TestSystemAdminPageInOutages pauses and stops the node behind a reverse proxy, and then kills one of the other two.
func TestSystemAdminPageInOutages(t *testing.T) {
	t.Parallel() // it mostly waits
	chromium, s := browser(t), startBillingCluster(t)
	for i := range 20 {
		s.call(t, "draft", fmt.Sprint(i), "ada", http.StatusOK)
	}
	forward := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: s.admin[2]})
	forward.ErrorHandler = func(w http.ResponseWriter, _ *http.Request, _ error) { w.WriteHeader(http.StatusBadGateway) }
	proxy := httptest.NewTLSServer(http.StripPrefix("/pando", forward))
	t.Cleanup(proxy.Close)
	p := newTab(t, chromium, "about:blank", 1280, 900)
	p.run(send(security.SetIgnoreCertificateErrors, security.SetIgnoreCertificateErrorsParams{Ignore: true}),
		chromedp.Navigate(proxy.URL+"/pando/"))
	p.unlockAt("entities?kind=invoice&id=7")
	p.says("#entity", `"Customer": "ada"`)
	p.click("#cluster-tab")
	p.says("#problem-list", "No problems found")

	p.check("paused node", func(p *page) {
		p.whilePaused(s.nodes[2], "#problem-list", "serves this page is not responding")
		p.says("#live", "live")
		p.says("#problem-list", "No problems found")
	})
	leave := fmt.Sprintf(`[aria-label="Leave %s"]`, s.listen[2])
	p.check("held Enter", func(p *page) { p.checkHeldEnter(leave) })
	p.check("node leaves", func(p *page) {
		p.confirm(leave, "leaves the cluster")
		p.says("#problem-list", "has left the cluster")
		p.says("#problem-list", s.listen[0])
		p.omits("#problem-list", "not responding")
		p.checkLayouts("left")
	})

	p.check("lost majority", func(p *page) {
		p.run(chromedp.Navigate("http://" + s.admin[0] + "/#entities?kind=invoice"))
		p.says("#summary", "2 members")
		p.says("#kind-count", "20 stored")
		s.nodes[1].Kill()
		p.says("#summary", "1 member")
		p.says("#problem-list", "shards have no primary")
		p.says("#kind-count", "Count unavailable")
		p.checkLayouts("count")
		p.click("#cluster-tab")
		p.says("#members .name", "data unavailable")
		p.omits("#members .name", "healthy")
		p.checkLayouts("cluster")
	})
}

// startBillingCluster starts three nodes of testdata/billing.go with the embedded backend.
func startBillingCluster(t *testing.T) *store {
	t.Helper()
	program, ports := buildTestdata(t, "billing"), proctest.Ports(t, 9)
	s := &store{t: t, listen: ports[:3], clients: ports[3:6], admin: ports[6:]}
	for i := range s.listen {
		node := exec.Command(program)
		node.Env = []string{
			"PANDO_SEEDS=" + strings.Join(s.listen, ","), "PANDO_ADDRESS=" + s.listen[i], "PANDO_HTTP=" + s.clients[i], "PANDO_ADMIN=" + s.admin[i],
			"PANDO_DIR=" + t.TempDir(), "PANDO_SECRET=" + strings.Repeat("5e", 32), "PANDO_TOKEN=" + adminToken,
		}
		s.nodes = append(s.nodes, proctest.StartCommand(t, node))
	}
	s.ready()
	return s
}
