package main

import (
	"bytes"
	"errors"
	"flag"
	"io"
	"net"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/examples/internal/cli"
	"github.com/pando-go/pando/examples/internal/launcher"
	"github.com/pando-go/pando/seedjoin/member"
)

func TestFlags(t *testing.T) {
	parseAll := map[string]func([]string) error{
		"":     func(a []string) error { _, err := parseLaunch(a, io.Discard); return err },
		"node": func(a []string) error { _, err := parseNode(a, io.Discard); return err },
		"join": func(a []string) error { _, err := parseJoin(a, io.Discard); return err },
	}
	for _, c := range []struct{ name, line, want string }{
		{"launcher", "", ""},
		{"launcher, other ports", "-listen 127.0.0.1:9001 -http 127.0.0.1:9081", ""},
		{"launcher, no port", "-listen 127.0.0.1", "-listen"},
		{"launcher, argument", "-v extra", `unexpected argument "extra"`},
		{"launcher, unknown flag", "-x", "-x"},
		{"node", "node -listen 127.0.0.1:7001 -seeds 127.0.0.1:7001 -http 127.0.0.1:8081", ""},
		{"node, no listen", "node -seeds 127.0.0.1:7001 -http 127.0.0.1:8081", "-listen is missing"},
		{"node, no http", "node -listen 127.0.0.1:7001 -seeds 127.0.0.1:7001", "-http is missing"},
		{"node, no seeds", "node -listen 127.0.0.1:7001 -http 127.0.0.1:8081", "-seeds is missing"},
		{"node, bad seed", "node -listen 127.0.0.1:7001 -http 127.0.0.1:8081 -seeds 127.0.0.1", "-seeds"},
		{"node, port too high", "node -listen 127.0.0.1:70001 -seeds 127.0.0.1:1 -http 127.0.0.1:8081", "not a port"},
		{"node, port 0", "node -listen 127.0.0.1:0 -seeds 127.0.0.1:1 -http 127.0.0.1:8081", "not a port"},
		{"node, bad admin", "node -listen 127.0.0.1:7001 -admin x -seeds 127.0.0.1:1 -http 127.0.0.1:8081", "-admin"},
		{"node, bad advertise", "node -listen 127.0.0.1:7001 -advertise x -seeds 127.0.0.1:1 -http 127.0.0.1:8081", "-advertise"},
		{"join", "join -room go -user ada", ""},
		{"join, no user", "join -room go -user=", "-user is missing"},
		{"join, bad room", "join -room \x01 -user ada", "-room contains"},
	} {
		t.Run(c.name, func(t *testing.T) {
			name, args := cli.Split(strings.Fields(c.line))
			err := parseAll[name](args)
			var usage *cli.UsageError
			switch {
			case c.want == "" && err != nil:
				t.Errorf("got %v, want nil", err)
			case c.want != "" && (!errors.As(err, &usage) || !strings.Contains(err.Error(), c.want)):
				t.Errorf("got %v, want a usage error with %q", err, c.want)
			}
		})
	}
}

func TestHelpHasExamples(t *testing.T) {
	var out bytes.Buffer
	for name, err := range map[string]error{
		"launcher": launchMain([]string{"-h"}, &out, &out),
		"node":     nodeMain([]string{"-h"}, &out),
		"join":     joinMain([]string{"-h"}, &out),
	} {
		if !errors.Is(err, flag.ErrHelp) {
			t.Errorf("%s: got %v, want flag.ErrHelp", name, err)
		}
	}
	if got := strings.Count(out.String(), "Examples"); got != 3 {
		t.Errorf("got %d Examples, want 3", got)
	}
}

func TestPortsCountUp(t *testing.T) {
	places, err := launchConfig{listen: "127.0.0.1:7001", http: "[::1]:8081", admin: "127.0.0.1:7080"}.nodeSpecs()
	if err != nil {
		t.Fatal(err)
	}
	want := []nodeSpec{
		{"first seed", "127.0.0.1:7001", "[::1]:8081", "127.0.0.1:7080"},
		{"seed", "127.0.0.1:7002", "[::1]:8082", "127.0.0.1:7081"},
		{"ordinary", "127.0.0.1:7003", "[::1]:8083", "127.0.0.1:7082"},
	}
	if !slices.Equal(places, want) {
		t.Errorf("got %v, want %v", places, want)
	}
	if _, err := (launchConfig{listen: "127.0.0.1:65534", http: "127.0.0.1:8081"}).nodeSpecs(); err == nil || !strings.Contains(err.Error(), "-listen") {
		t.Errorf("past the last port: got %v, want an error that names -listen", err)
	}
}

func TestPortTaken(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	address := l.Addr().String()
	for _, c := range []struct {
		name string
		p    nodeSpec
		want string
	}{
		{"for nodes", nodeSpec{"seed", address, "127.0.0.1:0", ""}, "-listen"},
		{"for pages", nodeSpec{"seed", "127.0.0.1:0", address, ""}, "-http"},
		{"for pandoctl", nodeSpec{"seed", "127.0.0.1:0", "127.0.0.1:0", address}, "-admin"},
	} {
		err := checkPorts([]nodeSpec{c.p})
		if err == nil || !strings.Contains(err.Error(), address+" is in use") || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: got %v, want that %s is taken and %s", c.name, err, address, c.want)
		}
	}
}

func TestReporterPrintsChanges(t *testing.T) {
	var out bytes.Buffer
	f := clusterReporter{out: &printer{w: &out, now: func() time.Time { return noon }}, want: 2}
	state := func(leader string, members ...memberState) clusterState {
		return clusterState{ClusterID: "0190", Leader: leader, Members: members}
	}
	is := func(port, uid string, status member.Status, reachable bool) memberState {
		return memberState{Address: "127.0.0.1:" + port, UID: uid, Status: status.String(), Reachable: reachable}
	}
	for _, step := range []struct {
		name  string
		state clusterState
		want  []string
	}{
		{"outside", clusterState{}, nil},
		{"founded", state("127.0.0.1:7001", is("7001", "1", member.Up, true)),
			[]string{"cluster 0190", "127.0.0.1:7001  up", "127.0.0.1:7001  leads"}},
		{"the same again", state("127.0.0.1:7001", is("7001", "1", member.Up, true)), nil},
		{"second joins", state("127.0.0.1:7001", is("7001", "1", member.Up, true), is("7002", "2", member.Joining, true)), []string{"127.0.0.1:7002  joining"}},
		{"second is up", state("127.0.0.1:7001", is("7001", "1", member.Up, true), is("7002", "2", member.Up, true)),
			[]string{"127.0.0.1:7002  up", "all 2 nodes are up"}},
		{"first is lost", state("127.0.0.1:7002", is("7001", "1", member.Up, false), is("7002", "2", member.Up, true)),
			[]string{"127.0.0.1:7001  unreachable", "127.0.0.1:7002  leads"}},
		{"first is back", state("127.0.0.1:7001", is("7001", "1", member.Up, true), is("7002", "2", member.Up, true)),
			[]string{"127.0.0.1:7001  reachable again", "127.0.0.1:7001  leads"}},
		{"first is gone", state("127.0.0.1:7002", is("7002", "2", member.Up, true)),
			[]string{"127.0.0.1:7001  removed", "127.0.0.1:7002  leads"}},
	} {
		out.Reset()
		f.update(step.state)
		var got []string
		for line := range strings.Lines(out.String()) {
			got = append(got, strings.TrimPrefix(strings.TrimSpace(line), "12:00:00  "))
		}
		same(t, step.name, got, step.want)
	}
}

func TestPrinterNamesTheNode(t *testing.T) {
	var out bytes.Buffer
	p := &printer{w: &out, now: func() time.Time { return noon }}
	launcher.EachLine(strings.NewReader("one\r\ntwo"), p.forNode(nodeSpec{title: "seed"}))
	same(t, "output", out.String(), "12:00:00  seed       │ one\n12:00:00  seed       │ two\n")
}

func TestEachEvent(t *testing.T) {
	var got []string
	stream := ": beat\n\nevent: a\ndata: 1\n\nevent: b\ndata: 2\ndata: 3\n\nevent: cut off\ndata: 4\n"
	err := eachEvent(strings.NewReader(stream), func(name string, data []byte) error {
		got = append(got, name+"="+string(data))
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	same(t, "events", got, []string{"a=1", "b=23"})
}
