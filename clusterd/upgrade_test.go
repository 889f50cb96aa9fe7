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
	n.updateProtocol(engine.ViewActive{Protocol: 3, Finalized: 2})
	if n.Finalized() != 2 || log.Len() > 0 {
		t.Errorf("after the first view: got version %d and the log %q, want 2 and no line", n.Finalized(), log.String())
	}
	n.updateProtocol(engine.ViewActive{Protocol: 3, Finalized: 3})
	if want := `"protocol version finalized" protocol=3`; !strings.Contains(log.String(), want) {
		t.Errorf("got the log %q, want %s", log.String(), want)
	}
}
