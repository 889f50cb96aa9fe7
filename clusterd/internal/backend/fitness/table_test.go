package fitness

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/pando-go/pando/seedjoin/member"
)

// cluster is hosts in the order of their age.
type cluster struct {
	tables [5]Table
	nodes  []member.Node
	now    time.Duration
	delay  func() time.Duration // of each message; may be nil
}

// exchange lets as many hosts as there are clock offsets probe each other, until they know their verdicts.
func (c *cluster) exchange(offsets ...time.Duration) {
	var hosts []Host
	c.nodes = nil
	for i := range offsets {
		c.nodes = append(c.nodes, member.Node{Address: fmt.Sprint("n:", i), UID: 1})
		hosts = append(hosts, Host{Node: c.nodes[i], UpNumber: uint64(i)})
	}
	clock := func(i int) int64 {
		if c.delay != nil {
			c.now += c.delay()
		}
		return int64(c.now + offsets[i])
	}
	for range 2 {
		for i, from := range c.nodes {
			c.tables[i].SetHosts(from, hosts)
			for j, to := range c.nodes {
				if i != j {
					probe := c.tables[i].Probe(clock(i))
					reply, _ := c.tables[j].Receive(clock(j), from, probe)
					c.tables[i].Receive(clock(i), to, reply)
				}
			}
		}
	}
}

// String has the first letter of each host's stance, followed by ! if it is skewed or ? in a tie.
func (c *cluster) String() (s string) {
	for i, n := range c.nodes {
		s += string("SWY"[c.tables[i].Stance(n, c.nodes)])
		if skew, ok := c.tables[i].Skew(); skew.Tied {
			s += "?"
		} else if ok {
			s += "!"
		}
	}
	return s
}

func TestClocks(t *testing.T) {
	const hour, borderline = time.Hour, (MaxSkew + recoveredSkew) / 2
	type history = [][]time.Duration
	for _, test := range []struct {
		name    string
		offsets history
		want    string
	}{
		{"alone", history{{hour}}, "S"},
		{"ahead", history{{0, 0, hour}}, "SSY!"},
		{"jumps back", history{{0, 0, 0}, {-hour, 0, 0}}, "Y!SS"},
		{"corrected", history{{0, 0, hour}, {0, 0, 0}}, "SSS"},
		{"tolerated", history{{0, 0, borderline}}, "SSS"},
		{"barely corrected", history{{0, 0, hour}, {0, 0, borderline}}, "SSY!"},
		{"all jump", history{{0, 0, 0}, {hour, hour, hour}}, "SSS"},
		{"all differ", history{{-hour, 0, hour}}, "S!S!S!"},
		{"two hosts", history{{0, hour}}, "S?S?"},
		{"the third host has left", history{{0, hour, 0}, {0, hour}}, "SY!"},
		{"corrected after that", history{{0, hour, 0}, {0, hour}, {0, 0}}, "SS"},
		{"two of five", history{{hour, hour, 0, 0, 0}}, "Y!Y!SSS"},
	} {
		var c cluster
		for _, offsets := range test.offsets {
			c.exchange(offsets...)
		}
		if got := c.String(); got != test.want {
			t.Errorf("%s: got %s, want %s", test.name, got, test.want)
		}
	}
}

func TestDelaysChangeNoVerdict(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	var c cluster
	c.exchange(0, MaxSkew, time.Minute)
	c.delay = func() time.Duration { return time.Duration(rng.Int64N(int64(time.Hour))) >> rng.IntN(20) }
	for range 1000 {
		if c.exchange(0, MaxSkew, time.Minute); c.String() != "SSY!" {
			t.Fatalf("got %s, want SSY!", &c)
		}
	}
}

func TestStances(t *testing.T) {
	for types, want := range map[[3]Verdict]string{
		{Fit, Unchecked, MissingTypes}:             "SWY",
		{Unchecked, Unchecked, Unchecked}:          "SWW",
		{MissingTypes, MissingTypes, Unchecked}:    "SSW",
		{MissingTypes, MissingTypes, MissingTypes}: "SSS",
	} {
		var c cluster
		for i, v := range types {
			c.tables[i].Types = v
		}
		if c.exchange(0, 0, 0); c.String() != want {
			t.Errorf("%v: got %s, want %s", types, &c, want)
		}
	}
}

func TestLoadingHostWaitsUnlessItIsOldest(t *testing.T) {
	var c cluster
	c.tables[0].Loading, c.tables[2].Loading = true, true
	if c.exchange(0, 0, 0); c.String() != "SSW" {
		t.Errorf("got %s, want SSW", &c)
	}
}

func TestSomeCandidateAlwaysServes(t *testing.T) {
	rng := rand.New(rand.NewPCG(3, 4))
	var c cluster
	for range 2000 {
		offsets := make([]time.Duration, 1+rng.IntN(len(c.tables)))
		for i := range offsets {
			offsets[i], c.tables[i].Types = time.Duration(rng.IntN(3))*time.Hour, Verdict(rng.IntN(int(Skewed)))
		}
		c.exchange(offsets...)
		candidates, serves := c.nodes[:1+rng.IntN(len(c.nodes))], false
		for i, n := range candidates {
			serves = serves || c.tables[i].Stance(n, candidates) == Serve
		}
		if !serves {
			t.Fatalf("none of the first %d hosts serves: %s", len(candidates), &c)
		}
	}
}

func TestWireForm(t *testing.T) {
	const wire = "\x03\x01" + "\x00\x00\x00\x00\x00\x00\x00\x04" + "\x00\x00\x00\x00\x00\x00\x00\x05"
	want := Message{Skewed, true, 4, 5}
	if got, err := Decode([]byte(wire + "later")); got != want || err != nil || string(want.Encode()) != wire {
		t.Errorf("got %v, %v and %q", got, err, want.Encode())
	}
	for n := range len(wire) {
		if _, err := Decode([]byte(wire[:n])); err == nil {
			t.Errorf("a message of %d bytes was accepted", n)
		}
	}
}
