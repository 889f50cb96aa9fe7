package downing

import "github.com/pando-go/pando/seedjoin/member"

// Link is a broken connection between two members.
type Link struct {
	A, B member.Node
}
