package plainjson

import "bytes"

// FlattenState converts the output of [AppendState] to the format of [Append], with a copy for each link, and reports
// whether there were links. The result is nil if the state has a cycle, or exceeds 4 MiB plus 16 times the length of
// data. It accepts any input, but does not validate it.
func FlattenState(data []byte) (plain []byte, hasLinks bool) {
	document, _ := cutLists(data)
	links := indexLinks(document, 4<<20)
	if links == nil {
		return document, false
	}
	if text, ok := links.read(links.labels[0]); ok {
		plain, _ = links.flatten(nil, text, 0)
	}
	return plain, true
}

// flatten appends text without its labels, and with a copy for each link. It returns nil after a failure.
func (r *linkReader) flatten(out, text []byte, depth int) ([]byte, bool) {
	ok := depth <= maxDepth
	for l := (lexer{data: text}); ok && l.pos < len(text); {
		switch start := l.pos; text[start] {
		case '#':
			l.labelNumber()
			ok = l.accept('=')
		case '&':
			var target []byte
			if target, ok = r.read(r.labels[l.labelNumber()]); ok {
				out, ok = r.flatten(out, target, depth+1)
			}
		case '^':
			out, ok = r.promote(out, &l, depth+1)
		case '"':
			ok = l.skipString()
			out = append(out, text[start:l.pos]...)
		default:
			out = append(out, text[start])
			l.pos++
		}
	}
	if !ok {
		return nil, false
	}
	return out, true
}

// promote consumes the member for an embedded struct, and appends the members of that.
func (r *linkReader) promote(out []byte, l *lexer, depth int) ([]byte, bool) {
	l.pos++
	if _, ok := l.text(); !ok || !l.accept(':') {
		return nil, false
	}
	text, _ := l.rawValue()
	if !r.charge(text) {
		return nil, false
	}
	object, _ := r.flatten(nil, text, depth)
	if len(object) < len("{}") || !r.charge(object) {
		return nil, false
	}
	if len(object) == len("{}") && !l.accept(',') {
		return bytes.TrimSuffix(out, []byte(",")), true
	}
	return append(out, object[1:len(object)-1]...), true
}
