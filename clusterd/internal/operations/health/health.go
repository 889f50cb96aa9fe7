// Package health lists the conditions that an operator needs to know about, and collects the
// findings of a node's services.
//
// Package admin turns findings into one list of problems. The output and exit status of pandoctl,
// the admin page, the metric pando_problems and the alert rules all derive from that list.
package health

import (
	"fmt"

	"github.com/asynkron/protoactor-go/extensions"

	"github.com/pando-go/pando/actor"
)

// DevelopmentKey marks the metadata of a node that is meant to run alone, so that its lack of replicas
// is no problem.
const DevelopmentKey = "pando-dev"

// Finding is an occurrence of a condition on one node. Anyone who can reach the admin service can
// read it, so it must not contain secrets, IDs or entity state.
type Finding struct {
	Condition *Condition
	Text      string // what is wrong, as a lower-case clause
	Remedy    string // what the operator should do, in the imperative
}

// Source returns the current findings of a service. It is called for each scrape and status query,
// so it must not block, and must be safe for concurrent use.
type Source func() []Finding

// Register adds a source to a node's actor system. It may be called only while the node installs its
// services.
func Register(sys *actor.System, source Source) {
	sys.Proto().Extensions.Register(append(sourcesOf(sys), source))
}

// Findings returns the findings of all registered sources.
func Findings(sys *actor.System) (all []Finding) {
	for _, source := range sourcesOf(sys) {
		all = append(all, source()...)
	}
	return all
}

// sources is the extension in which an actor system keeps its sources.
type sources []Source

var extensionID = extensions.NextExtensionID()

// ExtensionID implements extensions.Extension.
func (sources) ExtensionID() extensions.ExtensionID { return extensionID }

func sourcesOf(sys *actor.System) sources {
	s, _ := sys.Proto().Extensions.Get(extensionID).(sources)
	return s
}

// CountOf returns a text such as "1 task" or "2 tasks", for a finding.
func CountOf(n int, noun string) string {
	if n != 1 {
		noun += "s"
	}
	return fmt.Sprint(n, " ", noun)
}
