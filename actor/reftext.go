package actor

import (
	"fmt"
	"net/url"
	"strings"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor/proclimit"
)

const scheme = "pando://"

// maxText limits the text of a ref, in bytes. An escape counts as one byte, so that the String of a
// parsed ref is within the limit too.
const maxText = 4096

// isUnescaped reports whether b stands for itself in the text of a ref. Other bytes are written
// %XX.
func isUnescaped(b byte) bool {
	switch {
	case b >= 'a' && b <= 'z', b >= 'A' && b <= 'Z', b >= '0' && b <= '9':
		return true
	}
	return strings.IndexByte("-._~$/:@+,;=!&()*'[]", b) >= 0
}

func escape(to *strings.Builder, s string) {
	const hex = "0123456789ABCDEF"
	for i := range len(s) {
		if b := s[i]; isUnescaped(b) {
			to.WriteByte(b)
		} else {
			to.Write([]byte{'%', hex[b>>4], hex[b&15]})
		}
	}
}

// format is the text of a PID in this system.
func (s *System) format(pid *pa.PID) string {
	if pid == nil {
		return ""
	}
	if pid.Address == EntityAddress && len(pid.Id) > maxText { // it names no entity, and is only reported
		pid = pa.NewPID(EntityAddress, proclimit.Shorten(pid.Id))
	}
	var b strings.Builder
	b.Grow(len(scheme) + len(s.name) + len(pid.Address) + len(pid.Id) + 4)
	b.WriteString(scheme)
	b.WriteString(s.name)
	if pid.Address == EntityAddress {
		b.WriteByte('/')
		escape(&b, pid.Id)
		return b.String()
	}
	b.WriteByte('@')
	if pid.Address != noHost {
		// A slash would end the address early. No valid address has a slash or a NUL, so the text of
		// such a PID fails to parse instead of naming another actor.
		escape(&b, strings.ReplaceAll(pid.Address, "/", "\x00"))
	}
	b.WriteByte('/')
	id, uid, pinned := CutUID(pid.Id)
	escape(&b, id)
	if pinned {
		b.WriteByte('#')
		b.WriteString(formatUID(uid))
	}
	return b.String()
}

func badRef(text, format string, args ...any) error {
	if len(text) > 100 {
		text = text[:100] + "…"
	}
	return fmt.Errorf("%w %q: %s", ErrBadRef, text, fmt.Sprintf(format, args...))
}

// parse is the inverse of format.
func (s *System) parse(text string) (*pa.PID, error) {
	if len(text) > 3*maxText || len(text)-2*strings.Count(text, "%") > maxText {
		return nil, badRef(text, "longer than %d bytes", maxText)
	}
	rest, ok := strings.CutPrefix(text, scheme)
	if !ok {
		return nil, badRef(text, "does not begin with %s", scheme)
	}
	authority, path, ok := strings.Cut(rest, "/")
	if !ok || path == "" {
		return nil, badRef(text, "has no id")
	}
	name, address, hosted := strings.Cut(authority, "@")
	if name != s.name {
		return nil, badRef(text, "belongs to cluster %q, not %q", name, s.name)
	}
	if !hosted {
		return parseEntity(text, path)
	}
	return s.parseHosted(text, address, path)
}

func parseEntity(text, path string) (*pa.PID, error) {
	id, err := url.PathUnescape(path)
	if err != nil {
		return nil, badRef(text, "has an invalid %% escape")
	}
	kind, rest, ok := strings.Cut(id, "/")
	if !ok || kind == "" || rest == "" {
		return nil, badRef(text, "is not of the form kind/id")
	}
	if strings.Contains(path, "#") {
		return nil, badRef(text, "is an entity ref and must not have a UID")
	}
	return &pa.PID{Address: EntityAddress, Id: id}, nil
}

func (s *System) parseHosted(text, address, path string) (*pa.PID, error) {
	path, tail, pinned := strings.Cut(path, "#")
	id, err := url.PathUnescape(path)
	addr, err2 := url.PathUnescape(address)
	switch {
	case err != nil || err2 != nil:
		return nil, badRef(text, "has an invalid %% escape")
	case id == "":
		return nil, badRef(text, "has no id")
	case validateAddress(addr) != nil:
		return nil, badRef(text, "%v", validateAddress(addr))
	case addr == "" && s.address != "":
		return nil, badRef(text, "has no node address")
	}
	if _, _, hidden := CutUID(id); hidden {
		return nil, badRef(text, "has an escaped '#' before a UID")
	}
	if pinned {
		uid, ok := parseUID(tail)
		if !ok {
			return nil, badRef(text, "has an invalid UID")
		}
		if addr != s.address || uid != s.uid.Load() {
			id += "#" + tail
		}
	}
	if addr == "" {
		addr = noHost
	}
	return &pa.PID{Address: addr, Id: id}, nil
}
