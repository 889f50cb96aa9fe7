package reliable

import (
	"errors"
	"fmt"
	"time"
)

// maxText bounds the ids of producers, in bytes.
const maxText = 256

// Config configures a [Producer]. Zero values select defaults.
type Config struct {
	// Buffer is the maximum number of unconfirmed messages. When it is reached, Send blocks and
	// TrySend fails. Default 1000.
	Buffer int
	// MaxMessage is the maximum size of an encoded message, in bytes. It must be below the
	// transport's limit, or a message might never be delivered. Default 1 MiB.
	MaxMessage int
	// Queue stores unconfirmed messages. If nil, they are lost when the producer stops, and the
	// next producer restarts its sequence numbers at 1.
	Queue Queue
	// Resend is the time without progress before the oldest unconfirmed message is resent. The
	// interval doubles up to ResendMax while a known consumer confirms nothing. Defaults 1 s and
	// 30 s.
	Resend    time.Duration
	ResendMax time.Duration
}

func (c Config) withDefaults() (Config, error) {
	var faults []error
	setDefault(&faults, "Buffer", &c.Buffer, 1000)
	setDefault(&faults, "MaxMessage", &c.MaxMessage, 1<<20)
	setDefault(&faults, "Resend", &c.Resend, time.Second)
	setDefault(&faults, "ResendMax", &c.ResendMax, max(30*time.Second, c.Resend))
	if c.ResendMax < c.Resend {
		faults = append(faults, fmt.Errorf("ResendMax %v is below Resend %v", c.ResendMax, c.Resend))
	}
	if c.Queue == nil {
		c.Queue = noQueue{}
	}
	return c, configError(faults)
}

// ConsumerConfig configures a [Consumer]. Zero values select defaults.
type ConsumerConfig struct {
	// Window is the maximum number of messages per producer that have been received but not
	// confirmed. It provides flow control. Default 128.
	Window int
	// Producers is the maximum number of producers that the consumer tracks. Additional producers
	// are ignored until a tracked one has been silent for the duration Forget. Default 1024.
	Producers int
	// Forget is the minimum time that a silent producer and its last sequence number are
	// remembered. Default 10 minutes.
	Forget time.Duration
}

func (c ConsumerConfig) withDefaults() (ConsumerConfig, error) {
	var faults []error
	setDefault(&faults, "Window", &c.Window, 128)
	setDefault(&faults, "Producers", &c.Producers, 1024)
	setDefault(&faults, "Forget", &c.Forget, 10*time.Minute)
	return c, configError(faults)
}

func configError(faults []error) error {
	if err := errors.Join(faults...); err != nil {
		return fmt.Errorf("reliable: config: %w", err)
	}
	return nil
}

func setDefault[T int | time.Duration](faults *[]error, name string, field *T, value T) {
	if *field < 0 {
		*faults = append(*faults, fmt.Errorf("%s is negative", name))
	}
	if *field == 0 {
		*field = value
	}
}
