package health

import "fmt"

// Unfinalized returns the findings of a service that has refused calls for want of protocol version
// needed, which is 0 if it has refused none. An unfinalized version that nothing needs is no problem.
// A feature that needs a newer version than member.MinProtocol reports its refusals this way.
func Unfinalized(service string, needed, finalized uint32) []Finding {
	if needed <= finalized {
		return nil
	}
	return []Finding{{
		Condition: NotFinalized,
		Text:      fmt.Sprintf("calls to %s were refused because protocol version %d is not finalized", service, needed),
		Remedy:    "run pandoctl finalize once every member runs this release and you no longer need to roll back",
	}}
}
