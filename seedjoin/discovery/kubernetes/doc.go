// Package kubernetes discovers contact points from the EndpointSlices of a Kubernetes service. It
// queries the API server directly with the pod's service account, and needs no client library.
//
//	src := &kubernetes.Source{Service: "pando", Port: "cluster"}
//
// The service must publish pods that are not ready (publishNotReadyAddresses): a pod becomes ready
// by joining, and joins by finding the others. The service account needs permission to list
// endpointslices; seedjoin/discovery/README.md has the YAML.
//
// A Source is safe for concurrent use. The token and the CA are read again for each request, since
// Kubernetes rotates them. Results are neither watched nor cached; discovery.Watch polls the
// source.
package kubernetes
