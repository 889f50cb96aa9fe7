// Package resp writes RESP2 and RESP3 replies, and reads commands within size limits.
//
//	w := resp.Writer{V3: true}
//	w.Map(1)
//	w.Text("role")
//	w.Text("master")
//	conn.Write(w.Buf)
//
// A [Reader] returns whole pipelines. It parses with redcon, which trusts the lengths that a client
// claims, so [Guard] checks them first.
//
// A Writer and a Reader belong to one goroutine each. Nothing checks that Array, Map or Set is
// followed by the announced number of elements.
package resp
