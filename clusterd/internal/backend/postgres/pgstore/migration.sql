-- The nodes that use the database for discovery.
CREATE TABLE IF NOT EXISTS pando.nodes (
    address text PRIMARY KEY,
    started timestamptz NOT NULL DEFAULT now(),
    seen    timestamptz NOT NULL DEFAULT now()
) WITH (fillfactor = 30);
