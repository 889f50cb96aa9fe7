package flat

// Copy returns a copy of v with no spare capacity, or nil if v is empty.
func Copy(v []byte) []byte {
	if len(v) == 0 {
		return nil
	}
	c := make([]byte, len(v))
	copy(c, v)
	return c
}
