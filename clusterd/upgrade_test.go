package clusterd

import (
	"log/slog"
	"strings"
	"testing"

	"github.com/pando-go/pando/clusterd/engine"
)

func TestOnlyAChangeOfTheFinalizedVersionIsLogged(t *testing.T) {
	var log strings.Builder
	n := &Node{log: slog.New(slog.NewTextHandler(&log, nil))}
	n.updateProtocol(engine.ViewActive{Protocol: 6, Finalized: 5, Members: make([]Member, 1)})
	if n.Finalized() != 5 || log.Len() > 0 {
		t.Errorf("after the first view: got version %d and the log %q, want 5 and no line", n.Finalized(), log.String())
	}
	n.updateProtocol(engine.ViewActive{Protocol: 6, Finalized: 6, Members: make([]Member, 1)})
	if want := `"protocol version finalized" protocol=6`; !strings.Contains(log.String(), want) {
		t.Errorf("got the log %q, want %s", log.String(), want)
	}
}
