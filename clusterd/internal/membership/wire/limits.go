package wire

import "google.golang.org/protobuf/reflect/protoreflect"

// Limits of one packet.
const (
	// MaxPayload is the greatest length of a packet in bytes: what the transport
	// takes by default.
	MaxPayload = 4 << 20

	maxMessages = 1 << 18 // messages inside a packet, at all depths together
	maxString   = 4096    // bytes of a string or of bytes, unless listed below
	maxRepeated = 1024    // elements of a repeated field, unless listed below
	maxMembers  = 1 << 16 // of a cluster
)

// limit returns the greatest length of a string or the greatest count of a
// repeated field.
func limit(fd protoreflect.FieldDescriptor) int {
	switch fd.FullName() {
	case "pando.clusterd.v1.Node.address":
		return 512
	case "pando.clusterd.v1.Identity.cluster":
		return 16
	case "pando.clusterd.v1.JoinRefusal.text":
		return 64 << 10 // lists settings key by key
	case "pando.clusterd.v1.View.members",
		"pando.clusterd.v1.View.removed",
		"pando.clusterd.v1.Page.entries",
		"pando.clusterd.v1.Page.removed",
		"pando.clusterd.v1.Delta.records",
		"pando.clusterd.v1.Delta.rows",
		"pando.clusterd.v1.Row.accused",
		"pando.clusterd.v1.Row.around",
		"pando.clusterd.v1.Patch.gone",
		"pando.clusterd.v1.Patch.members",
		"pando.clusterd.v1.Patch.forgotten",
		"pando.clusterd.v1.Patch.removed",
		"pando.clusterd.v1.Leg.share",
		"pando.clusterd.v1.Tally.missing",
		"pando.clusterd.v1.Note.share",
		"pando.clusterd.v1.Note.missing",
		"pando.clusterd.v1.Poll.nodes",
		"pando.clusterd.v1.Vouch.nodes":
		return maxMembers
	case "pando.clusterd.v1.Request.have",
		"pando.clusterd.v1.Request.want":
		return 2 * maxMembers // a record and a row of each
	}
	if fd.IsList() {
		return maxRepeated
	}
	return maxString
}
