package externallease

import (
	"cmp"
	"encoding/hex"
	"fmt"
	"strconv"
	"strings"

	"github.com/pando-go/pando/seedjoin/member"
)

// Note names the newest view that was decided, as it is stored with the lease.
type Note struct {
	Identity member.Identity
	Number   uint64
	Counter  uint64 // of the term under which it was decided
}

// Compare orders notes. Identities grow with time: a later cluster has the store now.
func (n Note) Compare(o Note) int {
	return cmp.Or(n.Identity.Compare(o.Identity), cmp.Compare(n.Number, o.Number), cmp.Compare(n.Counter, o.Counter))
}

// String returns the note as it is stored.
func (n Note) String() string {
	return fmt.Sprintf("%x %d %d %d", n.Identity.Cluster[:], n.Identity.Branch, n.Number, n.Counter)
}

// ParseNote reads what is stored; an empty text is a note of nothing. It reports
// false for a text that no engine wrote.
func ParseNote(text string) (n Note, ok bool) {
	if text == "" {
		return n, true
	}
	fields := strings.Fields(text)
	if len(fields) != 4 {
		return n, false
	}
	id, err := hex.DecodeString(fields[0])
	if err != nil || len(id) != len(n.Identity.Cluster) {
		return Note{}, false
	}
	copy(n.Identity.Cluster[:], id)
	for i, to := range []*uint64{&n.Identity.Branch, &n.Number, &n.Counter} {
		if *to, err = strconv.ParseUint(fields[i+1], 10, 64); err != nil {
			return Note{}, false
		}
	}
	return n, true
}
