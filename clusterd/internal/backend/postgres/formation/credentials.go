package formation

import (
	"context"
	"crypto/rand"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/backend/postgres/pgstore"
	"github.com/pando-go/pando/remote"
)

// completeCredentials protects a node that has neither certificates nor join secrets with the secret in the
// database, which it returns. Unless cfg allows plaintext, it also derives certificates from that secret.
func completeCredentials(ctx context.Context, db *pgstore.DB, cfg *clusterd.Config) (secret string, err error) {
	if len(cfg.JoinSecrets) > 0 || cfg.JoinSecretFile != "" || cfg.TLS != nil || cfg.TLSFiles != (remote.TLSFiles{}) {
		return "", nil
	}
	if secret, err = db.JoinSecret(ctx, rand.Text()+rand.Text()); err != nil {
		return "", err
	}
	cfg.JoinSecrets = []string{secret}
	cfg.DeriveTLS = cfg.DeriveTLS || !cfg.Plaintext
	return secret, nil
}
