// Package topicname validates the names of topics and groups, for nodes and clients alike.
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

// Check returns [ErrBad] unless both names are valid. An empty group means no group.
func Check(topic, group string) error {
	switch {
	case topic == "" || !valid(topic, maxTopic):
		return fmt.Errorf("%w: topic %.520q", ErrBad, topic)
	case !valid(group, maxGroup):
		return fmt.Errorf("%w: group %.140q", ErrBad, group)
	}
	return nil
}

func valid(name string, limit int) bool {
	return len(name) <= limit && utf8.ValidString(name) && !strings.Contains(name, "\x00")
}
