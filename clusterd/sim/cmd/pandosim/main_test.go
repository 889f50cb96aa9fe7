package main

import (
	"bytes"
	"strings"
	"testing"
	"time"
)

func TestOneSeedPrintsItsScenario(t *testing.T) {
	var out bytes.Buffer
	if err := (options{seed: 3, nodes: 3}).run(&out); err != nil {
		t.Fatalf("%v\n%s", err, out.String())
	}
	for _, want := range []string{"seed 3\n", "start n", "finish 90s", "hash "} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("output lacks %q:\n%s", want, out.String())
		}
	}
}

func TestFreshSeedsPrintASummary(t *testing.T) {
	var out bytes.Buffer
	if err := (options{runs: 3, from: 7, nodes: 3}).run(&out); err != nil {
		t.Fatalf("%v\n%s", err, out.String())
	}
	if got := out.String(); !strings.HasPrefix(got, "3 runs from seed 7, 0 failed, ") {
		t.Errorf("got %q, want a summary of 3 runs without failures", got)
	}
}

func TestScriptThatIsNotThere(t *testing.T) {
	if err := (options{script: "testdata/none.txt"}).run(&bytes.Buffer{}); err == nil {
		t.Error("no error for a script that does not exist")
	}
}

func TestOneNode(t *testing.T) {
	var out bytes.Buffer
	if err := (options{runs: 40, from: 1, nodes: 1}).run(&out); err != nil {
		t.Errorf("%v\n%s", err, out.String())
	}
	if err := (options{runs: 1, nodes: -1}).run(&out); err == nil {
		t.Error("no error for -1 nodes")
	}
}

// TestNoRunsAreNoSuccess: a job whose count went wrong must not pass without testing anything.
func TestNoRunsAreNoSuccess(t *testing.T) {
	for _, o := range []options{{runs: 0}, {runs: -1}, {runs: 1, nodes: 1, length: -time.Second}} {
		if err := o.run(&bytes.Buffer{}); err == nil {
			t.Errorf("no error for -n %d -for %v", o.runs, o.length)
		}
	}
}

// TestTooManyNodes: that is a fault of the command line, and no seed is to blame.
func TestTooManyNodes(t *testing.T) {
	for _, o := range []options{{runs: 1, from: 1, nodes: 20_001}, {largeCluster: 20_001, batch: -1}} {
		if err := o.run(&bytes.Buffer{}); err == nil || !strings.Contains(err.Error(), "20000") {
			t.Errorf("got %v for %+v, want the limit named", err, o)
		}
	}
}

func TestStress(t *testing.T) {
	var out bytes.Buffer
	if err := (options{seed: 3, stress: "consensus"}).run(&out); err != nil || !strings.Contains(out.String(), "\nlose ") {
		t.Errorf("got %v and this scenario, want one that loses messages:\n%s", err, out.String())
	}
	for _, o := range []options{{runs: 1, stress: "rain"}, {runs: 1, stress: "lease", nodes: 3}} {
		if err := o.run(&out); err == nil {
			t.Errorf("no error for -stress %s -nodes %d", o.stress, o.nodes)
		}
	}
}
