
-- The offsets of exactly-once projections. A sink creates this table if the entities are stored elsewhere.
CREATE TABLE IF NOT EXISTS pando.projection_offsets (
    projection text COLLATE "C",
    shard      integer,
    build      bigint NOT NULL,
    commits    bigint NOT NULL,
    data       bytea  NOT NULL,
    PRIMARY KEY (projection, shard)
) WITH (fillfactor = 30);
