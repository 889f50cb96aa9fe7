package mailbox

// backlogStep is how much a queue grows between two calls of WatchBacklog.
const backlogStep = 1024

// backlogWatcher is an invoker that reports long queues, as those of package actor do.
type backlogWatcher interface {
	// WatchBacklog is called on any goroutine, possibly under the mailbox's lock.
	WatchBacklog(*Box)
}

// checkBacklog is called when a message has made a queue n long.
func (b *Box) checkBacklog(n int32) {
	if n%backlogStep == 0 {
		b.reportBacklog()
	}
}

// reportBacklog is not inlined, so that checkBacklog is.
//
//go:noinline
func (b *Box) reportBacklog() {
	if w, ok := b.invoker.(backlogWatcher); ok {
		w.WatchBacklog(b)
	}
}
