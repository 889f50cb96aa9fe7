package rows

import (
	"errors"
	"fmt"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/internal/storage/storeformat"
)

// ErrClosed means that a shard or a snapshot was closed before a read had ended. It is no sign of damage.
var ErrClosed = errors.New("the shard's rows were closed")

var (
	errMalformed = fmt.Errorf("%w: it is malformed", storeformat.ErrDamaged)
	errMissing   = fmt.Errorf("%w: a row is missing", storeformat.ErrDamaged)

	// errStop ends a scan early.
	errStop = errors.New("stop")
)

// damaged names only the table, because keys contain users' data and the error is shown in alerts.
func damaged(k key, reason error) error { return fmt.Errorf("row of table %x: %w", k.table(), reason) }

func ignoreStop(err error) error {
	if errors.Is(err, errStop) {
		return nil
	}
	return err
}

// unmarshal decodes the value of a row.
func unmarshal(k key, value []byte, m proto.Message) error {
	if proto.Unmarshal(value, m) != nil {
		return damaged(k, errMalformed)
	}
	return nil
}

func stopIf(done bool) error {
	if done {
		return errStop
	}
	return nil
}
