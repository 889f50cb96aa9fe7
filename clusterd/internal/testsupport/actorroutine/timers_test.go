package actorroutine

import "time"

// pendingTimer is a timer of After that must fire.
type pendingTimer struct {
	table string
	due   time.Time
}

// addTable is called for each message of a table, because a failure makes the audit forget it. During a failure,
// Subscribe does not wait for the other nodes.
func (a *audit) addTable(name string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if _, known := a.tables[name]; !known && !a.exempt.hasFailure() {
		a.tables[name] = false
	}
}

func (a *audit) tick(table string, count int, opened time.Time) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if age := time.Since(opened); count > int(age/tickPeriod) {
		a.fail("extra ticks", "%s %s has ticked %d times in %v", clock(time.Now()), table, count, age)
	}
	if _, known := a.tables[table]; known {
		a.tables[table] = true
	}
}

// expectTicks requires one more tick of every table.
func (a *audit) expectTicks() {
	a.mu.Lock()
	defer a.mu.Unlock()
	for name := range a.tables {
		a.tables[name] = false
	}
}

// silentTables returns the tables that have not ticked since expectTicks. It requires a.mu.
func (a *audit) silentTables() (names []string) {
	for name, ticked := range a.tables {
		if !ticked {
			names = append(names, name)
		}
	}
	return names
}

// setTimer returns the note of a timer that must fire after d.
func (a *audit) setTimer(table string, purpose cue, d time.Duration) note {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.number++
	a.timers[a.number] = pendingTimer{table, time.Now().Add(d)}
	return note{Number: a.number, Cue: purpose}
}

func (a *audit) stopTimer(number int) {
	a.mu.Lock()
	defer a.mu.Unlock()
	delete(a.timers, number)
}

func (a *audit) fireTimer(table string, m note) {
	a.mu.Lock()
	defer a.mu.Unlock()
	switch t, pending := a.timers[m.Number]; {
	case !pending:
		a.fail("timers that have fired again or after Stop", "%s %s: %s %d", clock(time.Now()), table, m.Cue, m.Number)
	case time.Now().Before(t.due):
		a.fail("early timers", "%s %s: %s %d is due at %s", clock(time.Now()), table, m.Cue, m.Number, clock(t.due))
	}
	delete(a.timers, m.Number)
}

func (a *audit) checkTimers() {
	a.mu.Lock()
	defer a.mu.Unlock()
	for number, t := range a.timers {
		if !a.exempt.affects(t.table) {
			a.fail("lost timers", "%s %s: %d", clock(t.due), t.table, number)
		}
	}
	for _, name := range a.silentTables() {
		if !a.exempt.clusterStop {
			a.fail("lost timers", "%s no longer ticks", name)
		}
	}
}
