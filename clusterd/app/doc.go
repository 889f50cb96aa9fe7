// Package app runs a service of typed entities or actors. One program runs unchanged on a laptop, on machines with
// their own disks, and on PostgreSQL:
//
//	func main() {
//		service := app.Config{Name: "shop", Handlers: handlers, HTTP: routes}
//		if err := service.Run(context.Background()); err != nil {
//			log.Fatal(err)
//		}
//	}
//
// Scripts and stateless front ends call [Config.Connect] in the same environment.
//
// For the steps to production, see https://github.com/pando-go/pando/blob/main/docs/entities/deployment.md.
//
// # Modes
//
// With a database URL, the nodes store their entities in PostgreSQL and find each other there, as with
// [postgres.Start]. They need a token. Without a secret, they use the one in the database.
//
// With seeds, the nodes use the embedded backend. They need a directory, a secret and a token. A single seed
// makes a production node that others can join later. Cluster.Discovery or Cluster.FoundAlone can replace the
// seeds, and own certificates or Cluster.Plaintext can replace the secret.
//
// With seeds, but without Handlers and a directory, the nodes form a cluster of actors that has no store.
// They need a secret and a token.
//
// With neither a database nor seeds, Run starts a development node on loopback and in the directory "data", where
// it keeps a store even without Handlers. It prints its addresses and its generated token to standard error. Such a
// node finalizes upgrades and ignores missing types, which could harm production data. It therefore refuses
// PANDO_DIR, the other settings that only a server needs, and a store that names other members. Its address, secret
// and token are in the file pando-dev.json in its directory, which only the owner can read. If stored values have a
// renamed field or a changed type, Run returns an error that names the change and the directory, unless the program
// sets Entities.IgnoreMissingTypes.
//
// PANDO_DEVELOPMENT=1 lets a development node use PANDO_DIR, PANDO_ADDRESS and addresses beyond loopback, as in a
// container, and sets Admin.Plaintext. It is refused together with seeds or a database.
//
// # Actors
//
// In every mode, Cluster.Services lists the in-memory entities and singletons that the node hosts, and OnStart
// spawns its plain actors. Topics need no setting.
//
//	service := app.Config{Name: "chat", OnStart: spawnActors, HTTP: routes}
//	service.Cluster.Services = []clusterd.Service{sharding.Host(Room), sharding.Singleton(Clock)}
//
// # Environment
//
// Each variable fills a field of [Config]. A field that the program sets takes precedence, except for Name.
// A PANDO_DIR or PANDO_POSTGRES that contradicts its field is refused.
//
//	PANDO_NAME         Name
//	PANDO_HTTP         HTTPAddress
//	PANDO_ADMIN        AdminAddress; a port alone means loopback
//	PANDO_DIR          Dir
//	PANDO_POSTGRES     Postgres
//	PANDO_SEEDS        Cluster.Seeds; it also sets Cluster.Symmetric
//	PANDO_ADDRESS      Cluster.Advertise, or Cluster.Listen if it has no host, as in ":7101"
//	PANDO_SECRET       Cluster.JoinSecrets
//	PANDO_SECRET_FILE  Cluster.JoinSecretFile
//	PANDO_TOKEN        Admin.Token
//	PANDO_PROBES       Admin.ProbeAddress
//
// These switches, like PANDO_DEVELOPMENT, accept 1, true, 0 and false:
//
//	PANDO_ADMIN_PLAINTEXT  Admin.Plaintext
//	PANDO_EXISTING         Embedded.Existing
//
// Connect ignores the last one. A node on PostgreSQL or without a store ignores it with a warning.
//
// PANDO_POSTGRES_FILE and PANDO_TOKEN_FILE name files that hold the values, and are read once. Seeds are
// separated by commas or white space, and secrets by commas. White space around a value is ignored. An empty variable
// counts as unset, but an empty PANDO_SEEDS or PANDO_POSTGRES never selects development mode.
//
// Values are not unquoted or expanded. A PANDO_DIR that is a URL, begins with a quote, ~ or $, or ends in a comment
// is refused unless it exists. A secret or token that names a file or looks like a variable causes a warning.
//
// Any other variable that starts with PANDO_ is refused as a typing error, unless its name contains _TEST_ or
// Kubernetes has set it for a Service. Errors and logs do not quote secrets, tokens or the database password.
//
// # Security
//
// Nodes and clients use mutual TLS with certificates that are derived from the secrets, unless Cluster has
// certificates or allows plaintext. Whoever has a secret can act as any node. The token is separate, so that
// a backup job cannot join the cluster.
//
// A process accepts all of its secrets, and identifies itself with the first. A secret file has one per line,
// and is reread when a connection is made. Established connections outlive the removal of their secret.
//
// # Concurrency
//
// Any goroutine may call the methods. They do not modify the Config.
package app
