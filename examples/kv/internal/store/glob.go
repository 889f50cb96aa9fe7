package store

// Match reports whether text matches a glob pattern with *, ?, [a-z], [^a-z] and \ as the escape.
// It takes O(len(pattern)*len(text)) steps.
func Match(pattern, text []byte) bool {
	star, mark := -1, 0 // position of the last *, and the end of its match
	p, t := 0, 0
	for t < len(text) {
		if p < len(pattern) && pattern[p] == '*' {
			star, mark = p, t
			p++
			continue
		}
		if n, ok := globOne(pattern[p:], text[t]); ok {
			p += n
			t++
			continue
		}
		if star < 0 {
			return false
		}
		mark++
		p, t = star+1, mark
	}
	for p < len(pattern) && pattern[p] == '*' {
		p++
	}
	return p == len(pattern)
}

// globOne matches c against the pattern's first element, and returns that element's length.
func globOne(pattern []byte, c byte) (int, bool) {
	if len(pattern) == 0 {
		return 0, false
	}
	switch pattern[0] {
	case '?':
		return 1, true
	case '[':
		return globClass(pattern, c)
	case '\\':
		if len(pattern) > 1 {
			return 2, pattern[1] == c
		}
	}
	return 1, pattern[0] == c
}

// globClass matches c against [...]. An unclosed class extends to the end of the pattern.
func globClass(pattern []byte, c byte) (int, bool) {
	i, not, hit := 1, false, false
	if i < len(pattern) && pattern[i] == '^' {
		not = true
		i++
	}
	for i < len(pattern) && pattern[i] != ']' {
		low, high := pattern[i], pattern[i]
		switch {
		case low == '\\' && i+1 < len(pattern): // an escaped character starts no range
			i++
			low, high = pattern[i], pattern[i]
		case i+2 < len(pattern) && pattern[i+1] == '-':
			low, high = min(low, pattern[i+2]), max(low, pattern[i+2])
			i += 2
		}
		hit = hit || low <= c && c <= high
		i++
	}
	return min(i+1, len(pattern)), hit != not
}
