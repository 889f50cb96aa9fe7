package main

import (
	"testing"

	"github.com/pando-go/pando/examples/internal/demo/demotest"
)

func TestOutput(t *testing.T) {
	demotest.Check(t, config, run, `deposit 1000: balance is 1000
withdraw 300: balance is 700
withdraw 900: insufficient funds
stopping the account's primary
after replay: balance is 700
`)
}

// TestSnapshot is needed because the example persists too few events to trigger a snapshot.
func TestSnapshot(t *testing.T) {
	want := account{cents: 700}
	snapshot, err := want.Snapshot()
	if err != nil {
		t.Fatal(err)
	}
	var got account
	if err := got.Restore(snapshot); err != nil || got != want {
		t.Errorf("restored %v with error %v, want %v", got, err, want)
	}
}
