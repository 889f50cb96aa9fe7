// Package native implements version 4 of Cassandra's native protocol. It decodes requests and
// encodes responses.
//
//	in := native.Reader{In: conn, Max: 16 << 20}
//	frame, err := in.Read()
//	request, err := native.Parse(frame)
//	conn.Write(native.Append(nil, frame.Stream, native.Ready{}))
//
// It blocks only on the given reader, and allocates for bytes as they arrive, not for announced
// lengths. The specification is Apache Cassandra's native_protocol_v4.spec.
package native
