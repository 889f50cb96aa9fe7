package browsertest

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
	"github.com/pando-go/pando/examples/internal/proctest"
)

var update = flag.Bool("update", false, "write the screenshots in docs; uses the ports 7001-7003 and 8081-8083")

// backTime bounds how soon people talk again after the node of their room died. That takes the
// protocols some 6 seconds; the machine may be busy.
const backTime = 2 * time.Minute

func TestSystemBrowser(t *testing.T) {
	chromium := browser(t)
	for _, c := range []struct {
		name string
		dies int // the node that hosts the room; Ada is on 0, Grace on 1
	}{{"a node without people dies", 2}, {"the node that somebody is on dies", 1}} {
		t.Run(c.name, func(t *testing.T) {
			all := proctest.Ports(t, 6)
			nodes := startCluster(t, all[:3], all[3:])
			room := nodes.roomOn(c.dies, "room")
			ada := open(t, chromium, nodes.http[0], room, "Ada")
			grace := open(t, chromium, nodes.http[1], room, "Grace")
			if got, want := ada.home(), nodes.listen[c.dies]; got != want {
				t.Fatalf("the page says that the room is on %q, want %q", got, want)
			}
			talkAndCrash(t, nodes, ada, grace)
		})
	}
}

func talkAndCrash(t *testing.T, nodes *cluster, ada, grace *page) {
	said := []string{"Ada: one", "Grace: two", "Ada: three", "Grace: four"}
	for i, p := range []*page{ada, grace, ada, grace} {
		p.say(said[i][len([]string{"Ada: ", "Grace: "}[i%2]):])
		ada.shows(upTime, said[:i+1]...)
		grace.shows(upTime, said[:i+1]...)
	}

	dead := ada.home()
	nodes.kill(dead)
	killed := time.Now()
	ada.say("is anybody there?") // while the room is nowhere: kept, and said once
	left := func() time.Duration { return backTime - time.Since(killed) }
	said = append(said, "Ada: is anybody there?")
	ada.shows(left(), said...)
	grace.shows(left(), said...)
	grace.say("I am")
	said = append(said, "Grace: I am")
	ada.shows(left(), said...)
	grace.shows(left(), said...)
	proctest.Eventually(t, left(), func() error {
		for _, p := range []*page{ada, grace} {
			got, err := members(p.node())
			if err != nil {
				return err
			}
			if slices.Contains(got, dead) || len(got) != 2 {
				return fmt.Errorf("%s lists %v, want it without %s", p.node(), got, dead)
			}
			if home := p.home(); home == dead || home == "" {
				return fmt.Errorf("the page says that the room is on %q", home)
			}
		}
		return nil
	})
	t.Logf("they talked again %v after the crash", time.Since(killed).Round(100*time.Millisecond))
}

// checkPhone looks at the page in a narrow window: one part at a time.
func (p *page) checkPhone() {
	t := p.t
	p.run(chromedp.EmulateViewport(390, 844))
	for tab, want := range map[string]string{"side": "[data-testid=rooms]", "grove": "[data-testid=members]", "chat": "[data-testid=compose]"} {
		p.run(chromedp.Click(chromedp.CSS(".tabs [data-to="+tab+"]")), chromedp.WaitVisible(chromedp.CSS(want)))
		visible := p.get(chromedp.Evaluate[[]string](`["side", "chat", "grove"].filter((id) => document.getElementById(id).offsetParent !== null)`))
		if !slices.Equal(visible, []string{tab}) {
			t.Errorf("tab %s: got %v visible, want it alone", tab, visible)
		}
		overflow := p.get(chromedp.Evaluate[int](`document.documentElement.scrollWidth - innerWidth`))
		if overflow > 0 {
			t.Errorf("tab %s: the page is %d pixels too wide", tab, overflow)
		}
		p.picture(tab)
	}
}

// TestSystemPicture writes the picture of the README, with -update.
func TestSystemPicture(t *testing.T) {
	if !*update {
		t.Skip("writes docs/chat.png with -update")
	}
	chromium := browser(t)
	var listen, pages []string
	for i := range 3 {
		listen, pages = append(listen, fmt.Sprint("127.0.0.1:", 7001+i)), append(pages, fmt.Sprint("127.0.0.1:", 8081+i))
	}
	startCluster(t, listen, pages)
	people := map[string]*page{}
	for i, name := range []string{"Grace", "Ada", "Linus"} {
		people[name] = open(t, chromium, pages[i], "grove", name)
	}
	open(t, chromium, pages[1], "release", "Barbara")
	open(t, chromium, pages[2], "go", "Ken")
	var said []string
	for _, line := range [][2]string{
		{"Linus", "Good morning! Which nodes are you on?"},
		{"Ada", "On 7002. This room is one entity, and any node reaches it by its name."},
		{"Grace", "What if I stop the node that hosts it?"},
		{"Linus", "With Ctrl-C, the room moves to another node and takes its state along."},
		{"Grace", "And with kill -9?"},
		{"Ada", "It starts again elsewhere within seconds, but empty: it lives in memory. This chat refills it from our sessions."},
		{"Linus", "A durable entity would keep its state even then. See examples/durablechat."},
	} {
		people[line[0]].say(line[1])
		said = append(said, line[0]+": "+line[1])
		for _, p := range people {
			p.shows(upTime, said...)
		}
	}
	ada := people["Ada"]
	proctest.Eventually(t, upTime, func() error { // the lobby has heard of all rooms
		rooms := ada.get(chromedp.Evaluate[int](`document.querySelectorAll("[data-testid=rooms] small").length`))
		if rooms != 3 {
			return errors.New("the page does not list three rooms yet")
		}
		return nil
	})
	ada.run(scheme("light"), chromedp.EmulateViewport(1440, 860, chromedp.EmulateScale(1.5)),
		chromedp.Sleep(time.Second)) // for what moves on the page
	picture := ada.get(chromedp.CaptureScreenshot())
	if err := os.WriteFile(filepath.Join(root, "docs", "chat.png"), picture, 0o644); err != nil {
		t.Fatal(err)
	}
}
