package actorroutine

import (
	"io"
	"log/slog"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// discardWarning captures the kind and the count.
var discardWarning = regexp.MustCompile(`msg="entity states discarded".* kind=(\w+) count=(\d+)`)

// logger returns the logger of a node or client, whose warnings go to the audit.
func (r *routine) logger(address string) *slog.Logger {
	output := io.Discard
	if *nodeLogs {
		output = r.T.Output()
	}
	return slog.New(slog.NewMultiHandler(
		slog.NewTextHandler(warningWriter{r.audit, address}, &slog.HandlerOptions{Level: slog.LevelWarn}),
		slog.NewTextHandler(output, nil),
	)).With("process", address)
}

// warningWriter receives one line per call.
type warningWriter struct {
	audit   *audit
	address string
}

func (w warningWriter) Write(line []byte) (int, error) {
	w.audit.warn(w.address, strings.TrimSpace(string(line)))
	return len(line), nil
}

func (a *audit) warn(address, line string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	switch discarded := discardWarning.FindStringSubmatch(line); {
	case strings.Contains(line, errRequested.Text): // a player has asked for it
	case strings.Contains(line, `msg="leave hooks timed out"`) && strings.Contains(line, "tasks="+slowHook):
	case a.exempt.clusterStop && (discarded != nil || strings.Contains(line, "too few replicas")):
	case a.exempt.clusterStop && strings.Contains(line, "shards pause"):
	case discarded == nil:
		a.warnings = append(a.warnings, line)
	case discarded[1] == matchKind:
		a.unreported[address] -= must(strconv.Atoi(discarded[2]))
	case discarded[1] != shopKind: // the other kinds move with their state
		a.warnings = append(a.warnings, line)
	}
}

// hasWarning reports whether a warning of the current operation contains text.
func (a *audit) hasWarning(text string) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return slices.ContainsFunc(a.warnings, func(line string) bool { return strings.Contains(line, text) })
}

func (a *audit) checkWarnings() {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.exempt.hasFailure() || a.exempt.overload || a.exempt.timedOut {
		return
	}
	for address, count := range a.unreported {
		if count != 0 && !a.exempt.clusterStop {
			a.fail("wrong reports of discarded states", "%s has discarded %d more matches than it has logged", address, count)
		}
	}
	for _, line := range a.warnings {
		a.fail("warnings of a healthy cluster", "%s", line)
	}
}
