package health

import "fmt"

// FinalizeRemedy is the remedy for [NotFinalized].
const FinalizeRemedy = "run pandoctl finalize once every member runs this release and you no longer need to roll back"

// Unfinalized returns the findings of a service that has refused calls for want of protocol version
// needed, which is 0 if it has refused none. An unfinalized version that nothing needs is no problem.
func Unfinalized(service string, needed, finalized uint32) []Finding {
	if needed <= finalized {
		return nil
	}
	return []Finding{{
		Condition: NotFinalized,
		Text:      fmt.Sprintf("calls to %s were refused because protocol version %d is not finalized", service, needed),
		Remedy:    FinalizeRemedy,
	}}
}
