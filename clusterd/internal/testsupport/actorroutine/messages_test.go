package actorroutine

import (
	"sync/atomic"
	"time"

	"github.com/pando-go/pando/remote"
)

// note is a one-way message that the audit follows.
type note struct {
	From    string
	Route   route
	Number  int    // increases with each note of the game
	ReplyTo string // the ref of the spectator to which a room confirms the note, if any
}

// route is the name of a topic, or one of the constants. Notes on different routes may overtake each other.
type route string

const (
	direct    route = "tell"
	viaGroup  route = "group"
	viaRouter route = "router"
)

// request is the message of an ask, and also its reply.
type request struct {
	Number int
	Method method
}

// method is how a shop handles a request.
type method string

const (
	inHandler   method = "Reply"
	withGo      method = "Go"
	withAskThen method = "AskThen"
	byDelegate  method = "delegate" // another actor gets the Replier
	byFailing   method = "fail"     // the shop restarts
)

// bulky stands for a large message, or one with many subscribers.
type bulky struct{}

// codecTime is how long a slow encoding or decoding takes. Computation alone takes no virtual time.
const codecTime = 2 * time.Millisecond

func (*bulky) UnmarshalJSON([]byte) error {
	time.Sleep(codecTime)
	return nil
}

// slowCodec encodes the messages of the game. While slow is set, each note takes codecTime.
type slowCodec struct {
	remote.Codec
	slow atomic.Bool
}

func newCodec() *slowCodec {
	return &slowCodec{Codec: remote.JSON(map[string]any{"note": note{}, "request": request{}, "bulky": bulky{}})}
}

func (c *slowCodec) Append(b []byte, typ string, msg any) ([]byte, error) {
	c.delay(typ)
	return c.Codec.Append(b, typ, msg)
}

func (c *slowCodec) Decode(typ string, payload []byte) (any, error) {
	c.delay(typ)
	return c.Codec.Decode(typ, payload)
}

func (c *slowCodec) delay(typ string) {
	if typ == "note" && c.slow.Load() {
		time.Sleep(codecTime)
	}
}
