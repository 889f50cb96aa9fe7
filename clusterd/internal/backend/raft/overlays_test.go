package raft

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pando-go/pando/clusterd/internal/backend/raft/multiraft"
	"github.com/pando-go/pando/clusterd/internal/backend/raft/rows"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/storewriter"
	"github.com/pando-go/pando/clusterd/store"
)

// setStates gives n entities a state of 1 MiB, or deletes them. The states share their memory.
func setStates(t *testing.T, dr *Driver, n int, exist bool) {
	cmd, state := &durablepb.Command{Run: dr.State(0).LastRun() + 1, Seq: 1}, make([]byte, 1<<20)
	for i := range n {
		cmd.Changes = append(cmd.Changes, &durablepb.Change{Kind: "k", Id: fmt.Sprint(i), Replace: exist, Delete: !exist, State: state})
	}
	if ok, err := dr.locals[0].commit(cmd); !ok {
		t.Fatal(err)
	}
	dr.reportSize(time.Now(), 0)
}

func TestRowSnapshotEndsAtOverlayBound(t *testing.T) {
	dr := newRowDriver(t, struct{ store.Store }{new(store.Memory)}) // without views
	snapshot := dr.snapshotRows(0)
	defer snapshot.Close()
	for _, mib := range []int{250, 260} {
		setStates(t, dr, mib, true)
		dr.maintainRows(time.Now())
		_, _, err := snapshot.Read(rows.Position{}, streamPartBytes)
		dr.damage.Report(0, err)
		if ended := mib > 256; (err != nil) != ended || dr.overlays.held[0] == ended || dr.damage.faulty() {
			t.Errorf("at %d MiB: got %v, held %t and faulty %t", mib, err, dr.overlays.held[0], dr.damage.faulty())
		}
	}
}

func TestRowSnapshotEndsAtDeadline(t *testing.T) {
	for _, s := range []store.Store{new(store.Memory), struct{ store.Store }{new(store.Memory)}} {
		dr := newRowDriver(t, s)
		snapshot := dr.snapshotRows(0)
		for i, want := range []error{nil, context.DeadlineExceeded} {
			dr.maintainRows(time.Now().Add(time.Duration(23+2*i) * time.Hour))
			if _, _, err := snapshot.Read(rows.Position{}, streamPartBytes); !errors.Is(err, want) {
				t.Errorf("%T: got %v, want %v", s, err, want)
			}
		}
		if dr.overlays.held[0] {
			t.Error("the expired snapshot still prevents checkpoints")
		}
		snapshot.Close()
	}
}

func TestConversionWithoutSpaceIsBoundedAndEndsAfterDeletions(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dr := newManualDriver(t, new(store.Memory))
		defer dr.converter.End(0)
		measure := func() {
			dr.publishDiskStats(storewriter.Stats{Space: store.Space{Used: 3 << 20, Free: 2 << 20}, SpaceKnown: true})
		}
		run := func(seconds int) {
			for range seconds {
				time.Sleep(time.Second)
				synctest.Wait()
				dr.writeAll()
				for _, item := range dr.inbox.Take() {
					dr.step(time.Now(), item)
				}
				dr.manageSpace(time.Now())
				dr.maintainRows(time.Now())
				measure()
			}
		}
		check := func(when string, refused, full, converted bool) {
			t.Helper()
			got := [...]bool{dr.storeOf(0).CheckWrite(shardstate.Key{}) != nil, dr.Status().Full, dr.rowsOf(0).CanCheckpoint()}
			if want := [...]bool{refused, full, converted}; got != want {
				t.Errorf("%s: refused, full and converted are %v, want %v", when, got, want)
			}
		}
		dr.handleReady(dr.leases.base, multiraft.Ready{Installs: []multiraft.Install{{}}})
		setStates(t, dr, 3, true)
		measure()
		dr.convert(time.Now(), 0)
		run(10)
		check("without space", false, false, false)
		setStates(t, dr, 300, true)
		check("with a large overlay", true, false, false)
		run(10)
		check("after the next attempt", false, true, false)
		setStates(t, dr, 299, false)
		run(15)
		check("after deletions", false, false, true)
	})
}
