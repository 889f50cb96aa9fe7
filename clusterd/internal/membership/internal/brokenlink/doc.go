// Package brokenlink judges links between two members that are broken while both live
// and everybody else reaches them.
//
// Neither end is suspected then, for helpers show that both live, and the cluster decides, admits
// and fences as ever, since nothing of that needs a particular link. But what runs on the two
// cannot talk, and no node can repair that from within. A link that stays broken for long is
// therefore resolved as a partition is, by removing members. The smallest set of members without
// whom no link is broken goes, the younger ones first where sets are equally small. That set must
// leave a quorum of the strategy behind; where none does, nobody goes. A removed node that rejoins
// stays Joining until its links work.
//
//	links = links.Update(now, rows, counts) // what the observers say now
//	gone := links.MembersToRemove(now, timeout, view, strategy, healthy)
package brokenlink
