-- The secret of nodes that have no credentials of their own. Whoever reads it can join their cluster.
CREATE TABLE IF NOT EXISTS pando.join_secret (
    singleton boolean PRIMARY KEY DEFAULT true CHECK (singleton),
    secret    text NOT NULL CHECK (length(secret) >= 32)
);
