package remote

import (
	"encoding/json"
	"strings"
	"testing"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
)

// TestIDsMatchPackageActor compares the IDs that this package repeats with those that package actor writes.
func TestIDsMatchPackageActor(t *testing.T) {
	sys, err := actor.NewSystem(actor.Config{Address: "a:1"})
	if err != nil {
		t.Fatal(err)
	}
	defer sys.Close(t.Context())

	echo, err := actor.Spawn(sys, "", actor.Func(func(c *actor.Context[string], _ string) error {
		_, id := sys.ServiceHandle().Portable(c.Proto().Sender())
		c.Reply(id)
		return nil
	}))
	if err != nil {
		t.Fatal(err)
	}
	replyID, err := actor.Ask[string](t.Context(), echo.With(""))
	if err != nil {
		t.Fatal(err)
	}
	if lane, ok := dedicatedLaneOf(replyID); !ok || lane != callLane || !strings.HasPrefix(replyID, askPrefix) {
		t.Errorf("%q is not recognized as the ID of an ask", replyID)
	}

	text, err := json.Marshal(actor.RefOf[string](sys, pa.NewPID("web~client:1", "x")))
	if want := "a:1/" + viaID("web~client:1", "x"); err != nil || !strings.Contains(string(text), want) {
		t.Errorf("ref of a client's actor: got %s, %v, want it to contain %s", text, err, want)
	}
	if !strings.Contains(string(text), refKey) {
		t.Errorf("got the ref %s, want the key %s", text, refKey)
	}
}
