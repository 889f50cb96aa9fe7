package ownership

import "slices"

// Predecessor describes a cluster before it recovered from the loss of its quorum. The recovered cluster
// has a new identity, while the schema still names the former one.
type Predecessor struct {
	Tenure int64
	View   uint64
	hosts  []Host
}

// Predecessor returns the table's view as that of a cluster that held the schema with the given tenure.
func (t *Table) Predecessor(tenure int64) Predecessor { return Predecessor{tenure, t.view, t.hosts} }

// Succeeds reports whether each host of p is in the table's view, or was replaced there by a new process at
// its address. Then none of them serves for p any more. A missing host may be alive behind a partition.
func (t *Table) Succeeds(p Predecessor) bool {
	return p.Tenure != 0 && !slices.ContainsFunc(p.hosts, func(former Host) bool {
		return !slices.ContainsFunc(t.hosts, func(h Host) bool { return h.Address == former.Address })
	})
}
