// Package topicname says which names topics and their groups may have. Nodes and clients
// check them alike.
package topicname

import (
	"errors"
	"fmt"
	"strings"
	"unicode/utf8"
)

// ErrBad is pubsub.ErrBadName.
var ErrBad = errors.New("pubsub: bad name")

// The limits, in bytes.
const (
	maxTopic = 512
	maxGroup = 128
)

// Check returns [ErrBad] unless both names are good. The group "" is none.
func Check(topic, group string) error {
	switch {
	case topic == "" || !fits(topic, maxTopic):
		return fmt.Errorf("%w: topic %.520q", ErrBad, topic)
	case !fits(group, maxGroup):
		return fmt.Errorf("%w: group %.140q", ErrBad, group)
	}
	return nil
}

func fits(name string, limit int) bool {
	return len(name) <= limit && utf8.ValidString(name) && !strings.Contains(name, "\x00")
}
