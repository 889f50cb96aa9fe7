// Package message defines the messages of the membership protocol.
// A [Body] must not be modified after it is sent, because several messages may share it.
//
// A message from the network is validated once, before anything reads it:
//
//	if err := message.Check(body); err != nil { /* refuse it */ }
//
// A view of thousands of members does not fit in one message. [Pages] splits it into
// pages, and a [PartialView] reassembles them.
package message
