//go:build unix

package browsertest

import (
	"context"
	"fmt"
	"syscall"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/pando-go/pando/examples/internal/proctest"
)

func signal(t *testing.T, p *proctest.Process, s syscall.Signal) {
	t.Helper()
	if err := p.Cmd.Process.Signal(s); err != nil {
		t.Fatal(err)
	}
}

// TestSystemChatOutlivesItsNode takes the last node away three times. It serves the page, and hosts its room.
func TestSystemChatOutlivesItsNode(t *testing.T) {
	chromium, ports := browser(t), proctest.Ports(t, 10)
	nodes := startCluster(t, ports[:5], ports[5:])
	for _, c := range []struct {
		name   string
		signal syscall.Signal
		says   string
	}{{"stop", syscall.SIGTERM, "has stopped"}, {"pause", syscall.SIGSTOP, "stopped responding"}, {"kill", syscall.SIGKILL, "stopped responding"}} {
		t.Run(c.name, func(t *testing.T) {
			last := len(nodes.listen) - 1
			gone, room := nodes.listen[last], nodes.roomOn(last, c.name)
			ada := open(t, chromium, nodes.http[last], room, "Ada")
			for tries := 0; ada.node() != nodes.http[last] && tries < 5; tries++ { // on a busy machine, the page may have moved on
				ada.run(chromedp.Reload())
				ada.waitForRoom()
			}
			ada.says("#members", "you are here")
			for _, text := range []string{"one", "two", "three"} {
				ada.say(text)
			}
			said := []string{"Ada: one", "Ada: two", "Ada: three"}
			ada.shows(upTime, said...)
			if c.signal == syscall.SIGKILL {
				t.Run("unsent lines outlast a change of room or name", func(t *testing.T) { checkUnsentLines(t, chromium, nodes) })
			} else {
				signal(t, nodes.nodes[last], c.signal)
			}
			nodes.waitForRemoval(t)

			ada.check("the page says what has happened", func(p *page) {
				p.says("#messages", fmt.Sprintf("Node %s %s. You are now on node 127.0.0.1:", gone, c.says))
				p.says("#log", gone+" "+c.says)
				p.says("#log", "now hosts #"+room)
			})
			ada.check("lines stay", func(p *page) {
				if c.signal == syscall.SIGTERM {
					p.shows(upTime, said...)
					p.omits("#messages", "lost")
				} else {
					p.says(".lost .text", "one | two | three")
					p.says("#messages", "lost its history")
				}
				p.checkLayouts("after")
			})
			ada.check("another room works", func(p *page) {
				p.goTo("after-" + c.name)
				p.say("still here")
				p.shows(pageTime, "Ada: still here")
				p.omits("#members", gone)
				p.says("#members", "you are here")
			})
		})
	}
}

// checkUnsentLines kills the last node, and writes to one of its rooms from other nodes.
func checkUnsentLines(t *testing.T, browser context.Context, nodes *cluster) {
	last := len(nodes.listen) - 1
	defer nodes.nodes[last].Kill() // even if a page fails to open
	room := nodes.roomOn(last, "unsent")
	ken, grace := open(t, browser, nodes.http[0], room, "Ken"), open(t, browser, nodes.http[1], room, "Grace")
	nodes.nodes[last].Kill()
	// The script does not yield, so no line can be acknowledged before the page has moved on.
	ken.evaluate(`const $ = (id) => document.getElementById(id);
		const say = (text) => { $("compose").value = text; $("composer").requestSubmit(); };
		say("first"); say("second");
		$("rename").click(); $("hello-user").value = "Kenneth"; $("hello-form").requestSubmit();
		say("third"); say("fourth");
		$("newroom-name").value = "elsewhere"; $("newroom").requestSubmit();
		window.warned = document.querySelector("main").innerText.includes("Still sending") && ` + asksBeforeClosing)
	ken.wantTrue("warned")
	grace.says("[data-user=Ken] .text", "first | second")
	grace.says("[data-user=Kenneth] .text", "third | fourth")
	ken.omits("main", "Still sending")
	ken.wantTrue("!" + asksBeforeClosing)
	grace.omits("#people", "Ken")
	if got := grace.lines(); len(got) != 4 {
		t.Errorf("got lines %q, want each of the four once", got)
	}
}
