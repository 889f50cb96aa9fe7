package downing

import "time"

// Deprecated: Use [Timers.RecordSuspicion].
func (t *Timers) Accused(now time.Time) { t.RecordSuspicion(now) }
