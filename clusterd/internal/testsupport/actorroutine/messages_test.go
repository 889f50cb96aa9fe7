package actorroutine

import (
	"math"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/remote"
)

var (
	_ = remote.RegisterType[note]("game.Note")
	_ = remote.RegisterType[request]("game.Request")
	_ = remote.RegisterType[bulky]("game.Bulky")
)

// note is a one-way message that the audit follows.
type note struct {
	From    string
	Route   route
	Number  int      // increases with each note of the game
	Slow    slowness `json:",omitempty"`
	ReplyTo string   `json:",omitempty"` // the text of a guest's ref, or of one to which a room confirms the note
	Cue     cue      `json:",omitempty"`

	// Only the plain game sends refs as values.
	Author actor.Ref[note] `json:",omitzero"`  // the sender's spectator
	Signed bool            `json:",omitempty"` // the sender has set Author
}

// route is the name of a topic, the name of a guest, a result of routeOf, or one of the constants. Notes on
// different routes may overtake each other.
type route string

const (
	direct    route = "tell"
	viaGroup  route = "group"
	viaRouter route = "router"
)

// request is the message of an ask.
type request struct {
	Number  int
	Method  method
	Takes   time.Duration // the time of the work, unless the handler replies
	Numeric bool          // the reply is a built-in number, and not the request itself
}

// reply returns the only correct reply. The numbers would not survive a conversion to another type.
func (m request) reply() any {
	if !m.Numeric {
		return m
	}
	return []any{-m.Number, math.MaxUint64 - uint64(m.Number), float64(m.Number) / 7}[m.Number%3]
}

// method is how a shop handles a request.
type method string

const (
	inHandler   method = "Reply"
	withGo      method = "Go"
	withTwoGos  method = "Go twice"    // the first callback starts the second half of the work
	fromGo      method = "Reply in Go" // the work ignores its context, and replies itself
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

// slowness makes the encoding and each decoding of a note take codecTime, if it is true.
type slowness bool

func (slowness) MarshalJSON() ([]byte, error) {
	time.Sleep(codecTime)
	return []byte("true"), nil
}

func (s *slowness) UnmarshalJSON([]byte) error {
	time.Sleep(codecTime)
	*s = true
	return nil
}

// codecs returns the codecs of a node or client. The plain game needs none.
func (g *game) codecs() []remote.Codec {
	if g.plain {
		return nil
	}
	return []remote.Codec{remote.JSON(map[string]any{"note": note{}, "request": request{}, "bulky": bulky{}})}
}
