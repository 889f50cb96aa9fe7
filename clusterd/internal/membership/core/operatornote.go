package core

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/pando-go/pando/seedjoin"
)

// Note is a log line for the operator. It also explains why the node is not ready yet.
type Note struct {
	Refused  bool   // the cluster refused this node: surfaces as clusterd.RefusedError
	Alarm    bool   // an operator must act
	Routine  bool   // nothing is wrong and nobody waits
	NoSeed   bool   // the node waits because no seed leads to a cluster
	By       string // address; of several, joined by ", "
	Text     string
	dedupKey string // identifies repeats whose text may vary; "" = the whole note does
}

// String is the text, after the addresses if it does not name them itself.
func (n Note) String() string {
	unnamed := func(address string) bool { return !strings.Contains(n.Text, address) }
	if slices.ContainsFunc(strings.Split(n.By, ", "), unnamed) {
		return n.By + ": " + n.Text
	}
	return n.Text
}

// noteFor returns the operator's note for an event, if it has one.
func noteFor(e seedjoin.Event) (Note, bool) {
	switch e := e.(type) {
	case seedjoin.Waiting:
		return Note{By: strings.Join(e.For, ", "), Text: e.Why, NoSeed: strings.Contains(e.Why, "seed") || strings.HasPrefix(e.Why, "discovery")}, true
	case seedjoin.Refused:
		return Note{Refused: true, By: e.By, Text: e.Text}, true
	case seedjoin.DataConflict:
		return Note{Refused: e.Barred, Alarm: true, By: e.By, Text: e.Why, dedupKey: e.Why}, true
	case seedjoin.Replaced:
		return Note{Routine: true, By: e.By.Address, Text: fmt.Sprintf("%s replaced %s, which is marked for removal", e.By, e.Old)}, true
	case seedjoin.Lost:
		return Note{Text: e.Why}, true
	case seedjoin.RecoveryAgreed:
		var addresses []string
		for _, n := range e.Replaced {
			addresses = append(addresses, n.Address)
		}
		return Note{By: strings.Join(addresses, ", "), Text: "restarted, and no other member is missing: the cluster continues without a quorum"}, true
	case seedjoin.SeparateClusterDetected:
		return Note{Alarm: e.Stays, By: e.By.Address, dedupKey: fmt.Sprint(e.Other, e.Plan), Text: fmt.Sprintf(
			"another cluster of the same name is running: %s branch %d with %d members (this cluster has %d); %s",
			e.Other.Cluster, e.Other.Branch, e.Size, e.Own, e.Plan)}, true
	case seedjoin.Dissolved:
		return Note{By: e.By.Address, Text: fmt.Sprintf("this cluster is dissolving, and its members join %s", e.To.Cluster)}, true
	case seedjoin.SettingsDiffer:
		return Note{By: e.Node.Address, Text: "admitted although settings differ: " + e.Text}, true
	}
	return Note{}, false
}

const (
	repeatAfter      = 30 * time.Second // before the same note is emitted again
	repeatAlarmAfter = 10 * time.Minute // the same for an alarm
	maxNotes         = 64               // remembered; the oldest is evicted
)

// recentNotes suppresses repeated notes.
type recentNotes []emittedNote

type emittedNote struct {
	note Note
	at   time.Time
}

func (ns *recentNotes) isNew(now time.Time, n Note) bool {
	*ns = slices.DeleteFunc(*ns, func(t emittedNote) bool {
		return now.Sub(t.at) >= repeatAlarmAfter || !t.note.Alarm && now.Sub(t.at) >= repeatAfter
	})
	if slices.ContainsFunc(*ns, func(t emittedNote) bool { return t.note == n || n.dedupKey != "" && t.note.dedupKey == n.dedupKey }) {
		return false
	}
	if len(*ns) >= maxNotes {
		*ns = slices.Delete(*ns, 0, 1)
	}
	*ns = append(*ns, emittedNote{note: n, at: now})
	return true
}
