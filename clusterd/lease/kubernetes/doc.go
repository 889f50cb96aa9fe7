// Package kubernetes stores a cluster's external lease in a Kubernetes Lease object
// (coordination.k8s.io/v1). It calls the API with net/http and the pod's service account, and does
// not depend on a Kubernetes client library.
//
//	store := lease.New(&kubernetes.Register{Name: "pando"})
//	cfg.Downing = lease.Majority{Store: store}
//
// The service account needs the verbs get, create and patch on leases. The record is duplicated in
// a second Lease, NAME-copy, so that deleting the first one does not create a second holder.
//
// The fields that kubectl shows (holder, renewal time and number of transitions) are informational.
// The authoritative record is in annotations, because the standard fields have no place for a note,
// use whole seconds, and assume comparable clocks.
//
// A Register is safe for concurrent use. It reloads the token and the CA for each request, because
// Kubernetes rotates them.
package kubernetes
