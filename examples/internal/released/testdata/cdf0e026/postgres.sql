SET statement_timeout = 0;
SET lock_timeout = 0;
SET idle_in_transaction_session_timeout = 0;
SET client_encoding = 'UTF8';
SET standard_conforming_strings = on;
SELECT pg_catalog.set_config('search_path', '', false);
SET check_function_bodies = false;
SET xmloption = content;
SET client_min_messages = warning;
SET row_security = off;
CREATE SCHEMA pando;
SET default_tablespace = '';
SET default_table_access_method = heap;
CREATE TABLE pando.calls (
    shard integer NOT NULL,
    session bigint NOT NULL,
    number bigint NOT NULL,
    handled bigint NOT NULL,
    expiry bigint NOT NULL,
    outcome bytea
)
WITH (fillfactor='70');
CREATE TABLE pando.cluster (
    singleton boolean DEFAULT true NOT NULL,
    store_id bigint NOT NULL,
    name text NOT NULL,
    shards integer NOT NULL,
    holder text DEFAULT ''::text NOT NULL,
    tenure bigint DEFAULT 0 NOT NULL,
    counter bigint DEFAULT 0 NOT NULL,
    last_join bigint DEFAULT 0 NOT NULL,
    CONSTRAINT cluster_singleton_check CHECK (singleton)
);
CREATE TABLE pando.commits (
    id bigint NOT NULL,
    created timestamp with time zone DEFAULT now() NOT NULL,
    shards integer[]
);
CREATE TABLE pando.entities (
    kind text NOT NULL COLLATE pg_catalog."C",
    id text NOT NULL COLLATE pg_catalog."C",
    shard integer NOT NULL,
    version integer NOT NULL,
    state jsonb GENERATED ALWAYS AS ((json_text)::jsonb) STORED,
    json_text text,
    bytes bytea
)
WITH (fillfactor='80', toast_tuple_target='4080');
CREATE TABLE pando.erasures (
    kind text NOT NULL COLLATE pg_catalog."C",
    id text NOT NULL COLLATE pg_catalog."C",
    number bigint NOT NULL
);
CREATE TABLE pando.feed (
    shard integer NOT NULL,
    number bigint NOT NULL,
    kind text NOT NULL COLLATE pg_catalog."C",
    id text NOT NULL COLLATE pg_catalog."C",
    name text NOT NULL COLLATE pg_catalog."C",
    "time" bigint NOT NULL,
    data bytea
);
CREATE TABLE pando.feeds (
    shard integer NOT NULL,
    trimmed bigint NOT NULL,
    state bytea NOT NULL
)
WITH (fillfactor='30');
CREATE TABLE pando.history (
    kind text NOT NULL COLLATE pg_catalog."C",
    id text NOT NULL COLLATE pg_catalog."C",
    number bigint NOT NULL,
    shard integer NOT NULL,
    name text NOT NULL COLLATE pg_catalog."C",
    "time" bigint NOT NULL,
    json_text text,
    bytes bytea
);
CREATE TABLE pando.idempotency_keys (
    kind text NOT NULL COLLATE pg_catalog."C",
    id text NOT NULL COLLATE pg_catalog."C",
    key text NOT NULL COLLATE pg_catalog."C",
    shard integer NOT NULL,
    method text NOT NULL,
    expiry bigint NOT NULL,
    fingerprint bytea,
    outcome bytea
);
CREATE TABLE pando.marks (
    shard integer NOT NULL,
    name text NOT NULL COLLATE pg_catalog."C",
    value bigint NOT NULL
);
CREATE TABLE pando.migrations (
    version integer NOT NULL,
    applied timestamp with time zone DEFAULT now() NOT NULL
);
CREATE TABLE pando.outbox (
    shard integer NOT NULL,
    number bigint NOT NULL,
    kind text NOT NULL,
    id text NOT NULL,
    method text NOT NULL,
    since bigint NOT NULL,
    data bytea
);
CREATE TABLE pando.projection_offsets (
    projection text NOT NULL COLLATE pg_catalog."C",
    shard integer NOT NULL,
    build bigint NOT NULL,
    commits bigint NOT NULL,
    data bytea NOT NULL
)
WITH (fillfactor='30');
CREATE TABLE pando.received (
    shard integer NOT NULL,
    sender integer NOT NULL,
    number bigint NOT NULL,
    low bigint NOT NULL,
    kind text NOT NULL,
    id text NOT NULL
);
CREATE TABLE pando.shards (
    shard integer NOT NULL,
    token bigint DEFAULT 0 NOT NULL,
    run bigint DEFAULT 0 NOT NULL,
    tenure bigint DEFAULT 0 NOT NULL,
    address text DEFAULT ''::text NOT NULL,
    uid bigint DEFAULT 0 NOT NULL,
    view bigint DEFAULT 0 NOT NULL,
    seq bigint DEFAULT 0 NOT NULL
);
CREATE TABLE pando.timers (
    kind text NOT NULL COLLATE pg_catalog."C",
    id text NOT NULL COLLATE pg_catalog."C",
    internal boolean NOT NULL,
    name text NOT NULL COLLATE pg_catalog."C",
    shard integer NOT NULL,
    due bigint NOT NULL,
    run bigint NOT NULL,
    seq bigint NOT NULL,
    method text NOT NULL COLLATE pg_catalog."C",
    data bytea
);
CREATE TABLE public.label_log (
    "position" integer NOT NULL,
    id text,
    label text
);
CREATE SEQUENCE public.label_log_position_seq
    AS integer
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1;
ALTER SEQUENCE public.label_log_position_seq OWNED BY public.label_log."position";
ALTER TABLE ONLY public.label_log ALTER COLUMN "position" SET DEFAULT nextval('public.label_log_position_seq'::regclass);
INSERT INTO pando.calls (shard, session, number, handled, expiry, outcome) VALUES (1, 2189399471722759753, 2, 946684825720000000, 946684885720000000, '\x080112027b7d');
INSERT INTO pando.calls (shard, session, number, handled, expiry, outcome) VALUES (1, 5144902172363486695, 37, 946684830720000000, 946684890720000000, '\x080112027b7d');
INSERT INTO pando.calls (shard, session, number, handled, expiry, outcome) VALUES (0, 1269090288100771003, 2, 946684830720000000, 946684890720000000, '\x080112027b7d');
INSERT INTO pando.calls (shard, session, number, handled, expiry, outcome) VALUES (0, 5144902172363486695, 44, 946684830720000000, 946684890720000000, '\x08011209226578706972657322');
INSERT INTO pando.cluster (singleton, store_id, name, shards, holder, tenure, counter, last_join) VALUES (true, 2556446022844785805, 'test', 2, '00dc6acfadf41a8b474e40a79a5ff113/0', 7209611369847543853, 109, 1);
INSERT INTO pando.commits (id, created, shards) VALUES (6749970321077134099, '2027-01-01 07:37:32.776594+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6485412127104161405, '2027-01-01 07:37:32.780346+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (2417248178334425529, '2027-01-01 07:37:32.792505+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6485412127104161406, '2027-01-01 07:37:32.795287+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (1585344124833145998, '2027-01-01 07:37:32.802038+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6485412127104161407, '2027-01-01 07:37:32.815854+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (6485412127104161408, '2027-01-01 07:37:32.825376+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (1585344124833145999, '2027-01-01 07:37:32.828552+00', '{1}');
INSERT INTO pando.commits (id, created, shards) VALUES (3868944962512697908, '2027-01-01 07:37:32.873858+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (8832839144820803209, '2027-01-01 07:37:32.885423+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6485412127104161409, '2027-01-01 07:37:32.896144+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (1585344124833146000, '2027-01-01 07:37:32.896612+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6485412127104161410, '2027-01-01 07:37:32.897037+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (6485412127104161411, '2027-01-01 07:37:32.898328+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (8832839144820803210, '2027-01-01 07:37:32.898889+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (8832839144820803211, '2027-01-01 07:37:32.899865+00', '{1}');
INSERT INTO pando.commits (id, created, shards) VALUES (8832839144820803212, '2027-01-01 07:37:32.901159+00', '{1}');
INSERT INTO pando.commits (id, created, shards) VALUES (6485412127104161412, '2027-01-01 07:37:32.902157+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (1585344124833146001, '2027-01-01 07:37:32.902707+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (8832839144820803213, '2027-01-01 07:37:32.903367+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6485412127104161413, '2027-01-01 07:37:32.904805+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (1585344124833146002, '2027-01-01 07:37:32.908137+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (8832839144820803214, '2027-01-01 07:37:32.90887+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (1585344124833146003, '2027-01-01 07:37:32.910115+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6485412127104161414, '2027-01-01 07:37:32.910853+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (8832839144820803215, '2027-01-01 07:37:32.911571+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6485412127104161415, '2027-01-01 07:37:32.91507+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (1585344124833146004, '2027-01-01 07:37:32.915595+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (8832839144820803216, '2027-01-01 07:37:32.916062+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (1585344124833146005, '2027-01-01 07:37:32.917174+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6485412127104161416, '2027-01-01 07:37:32.917507+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (8832839144820803217, '2027-01-01 07:37:32.917966+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (1585344124833146006, '2027-01-01 07:37:32.919248+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6485412127104161417, '2027-01-01 07:37:32.920109+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (8832839144820803218, '2027-01-01 07:37:32.920629+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6485412127104161418, '2027-01-01 07:37:32.921867+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (1585344124833146007, '2027-01-01 07:37:32.924115+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (8832839144820803219, '2027-01-01 07:37:32.924848+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6485412127104161419, '2027-01-01 07:37:32.926031+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (1585344124833146008, '2027-01-01 07:37:32.926074+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (8832839144820803220, '2027-01-01 07:37:32.926686+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (1585344124833146009, '2027-01-01 07:37:32.92797+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6485412127104161420, '2027-01-01 07:37:32.929016+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (8832839144820803221, '2027-01-01 07:37:32.932424+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (1585344124833146010, '2027-01-01 07:37:32.933332+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6485412127104161421, '2027-01-01 07:37:32.9357+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (8832839144820803222, '2027-01-01 07:37:32.936885+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6485412127104161422, '2027-01-01 07:37:32.938218+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (1585344124833146011, '2027-01-01 07:37:32.938574+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (8832839144820803223, '2027-01-01 07:37:32.938954+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6485412127104161423, '2027-01-01 07:37:32.939685+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (1585344124833146012, '2027-01-01 07:37:32.940096+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (8832839144820803224, '2027-01-01 07:37:32.940552+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6485412127104161424, '2027-01-01 07:37:32.941445+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (1585344124833146013, '2027-01-01 07:37:32.944543+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (8832839144820803225, '2027-01-01 07:37:32.944962+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (1585344124833146014, '2027-01-01 07:37:32.946167+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6485412127104161425, '2027-01-01 07:37:32.946507+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (8832839144820803226, '2027-01-01 07:37:32.946886+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6485412127104161426, '2027-01-01 07:37:32.947785+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (1585344124833146015, '2027-01-01 07:37:32.948153+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (8832839144820803227, '2027-01-01 07:37:32.948526+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (1585344124833146016, '2027-01-01 07:37:32.949488+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6485412127104161427, '2027-01-01 07:37:32.949718+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (8832839144820803228, '2027-01-01 07:37:32.950143+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6485412127104161428, '2027-01-01 07:37:32.951049+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (1585344124833146017, '2027-01-01 07:37:32.951291+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (8832839144820803229, '2027-01-01 07:37:32.951683+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (1585344124833146018, '2027-01-01 07:37:32.952411+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6485412127104161429, '2027-01-01 07:37:32.956562+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (8832839144820803230, '2027-01-01 07:37:32.957097+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6485412127104161430, '2027-01-01 07:37:32.958384+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (1585344124833146019, '2027-01-01 07:37:32.958701+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (8832839144820803231, '2027-01-01 07:37:32.965828+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6485412127104161431, '2027-01-01 07:37:32.976145+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (1585344124833146020, '2027-01-01 07:37:32.993357+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6485412127104161432, '2027-01-01 07:37:32.993349+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (8832839144820803232, '2027-01-01 07:37:32.996143+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6485412127104161433, '2027-01-01 07:37:32.996908+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (1585344124833146021, '2027-01-01 07:37:32.998366+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6485412127104161434, '2027-01-01 07:37:32.998565+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (8832839144820803233, '2027-01-01 07:37:32.999067+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6485412127104161435, '2027-01-01 07:37:33.00015+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (1585344124833146022, '2027-01-01 07:37:33.000471+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (8832839144820803234, '2027-01-01 07:37:33.003689+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6485412127104161436, '2027-01-01 07:37:33.004942+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (1585344124833146023, '2027-01-01 07:37:33.00499+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (8832839144820803235, '2027-01-01 07:37:33.005781+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6485412127104161437, '2027-01-01 07:37:33.007012+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (1585344124833146024, '2027-01-01 07:37:33.007149+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (8832839144820803236, '2027-01-01 07:37:33.008852+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6485412127104161438, '2027-01-01 07:37:33.012105+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (8832839144820803237, '2027-01-01 07:37:33.017413+00', '{1}');
INSERT INTO pando.commits (id, created, shards) VALUES (8832839144820803238, '2027-01-01 07:37:33.023779+00', '{1}');
INSERT INTO pando.commits (id, created, shards) VALUES (8832839144820803239, '2027-01-01 07:37:33.03214+00', '{1}');
INSERT INTO pando.commits (id, created, shards) VALUES (8832839144820803240, '2027-01-01 07:37:33.035141+00', '{1}');
INSERT INTO pando.commits (id, created, shards) VALUES (6485412127104161439, '2027-01-01 07:37:33.038474+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (8832839144820803241, '2027-01-01 07:37:33.043147+00', '{1}');
INSERT INTO pando.commits (id, created, shards) VALUES (6485412127104161440, '2027-01-01 07:37:33.050301+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (8832839144820803242, '2027-01-01 07:37:33.050414+00', '{1}');
INSERT INTO pando.commits (id, created, shards) VALUES (8832839144820803243, '2027-01-01 07:37:33.054292+00', '{1}');
INSERT INTO pando.commits (id, created, shards) VALUES (6485412127104161441, '2027-01-01 07:37:33.053197+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (6485412127104161442, '2027-01-01 07:37:33.060103+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (8832839144820803244, '2027-01-01 07:37:33.060106+00', '{1}');
INSERT INTO pando.commits (id, created, shards) VALUES (8832839144820803245, '2027-01-01 07:37:33.063086+00', '{1}');
INSERT INTO pando.commits (id, created, shards) VALUES (6485412127104161443, '2027-01-01 07:37:33.06263+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (6485412127104161444, '2027-01-01 07:37:33.06543+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (8832839144820803246, '2027-01-01 07:37:33.072293+00', '{1}');
INSERT INTO pando.commits (id, created, shards) VALUES (6485412127104161445, '2027-01-01 07:37:33.080109+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (6485412127104161446, '2027-01-01 07:37:33.087176+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (6485412127104161447, '2027-01-01 07:37:33.09881+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (1585344124833146025, '2027-01-01 07:37:33.112985+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6485412127104161448, '2027-01-01 07:37:33.113479+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (8832839144820803247, '2027-01-01 07:37:33.114485+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (1585344124833146026, '2027-01-01 07:37:33.118936+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6485412127104161449, '2027-01-01 07:37:33.119314+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (8832839144820803248, '2027-01-01 07:37:33.119857+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6485412127104161450, '2027-01-01 07:37:33.123828+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (1585344124833146027, '2027-01-01 07:37:33.124474+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (8832839144820803249, '2027-01-01 07:37:33.125058+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (1585344124833146028, '2027-01-01 07:37:33.126409+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6485412127104161451, '2027-01-01 07:37:33.126734+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (8832839144820803250, '2027-01-01 07:37:33.127576+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (1585344124833146029, '2027-01-01 07:37:33.131043+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6485412127104161452, '2027-01-01 07:37:33.132109+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (8832839144820803251, '2027-01-01 07:37:33.135909+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (8832839144820803252, '2027-01-01 07:37:33.138792+00', '{1}');
INSERT INTO pando.commits (id, created, shards) VALUES (8832839144820803253, '2027-01-01 07:37:33.142227+00', '{1}');
INSERT INTO pando.commits (id, created, shards) VALUES (8832839144820803254, '2027-01-01 07:37:33.145458+00', '{1}');
INSERT INTO pando.commits (id, created, shards) VALUES (6485412127104161453, '2027-01-01 07:37:33.149233+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (6485412127104161454, '2027-01-01 07:37:33.151775+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (6485412127104161455, '2027-01-01 07:37:33.154897+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (6485412127104161456, '2027-01-01 07:37:33.159999+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (8832839144820803255, '2027-01-01 07:37:33.15997+00', '{1}');
INSERT INTO pando.commits (id, created, shards) VALUES (6485412127104161457, '2027-01-01 07:37:33.164918+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (6485412127104161458, '2027-01-01 07:37:33.165651+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (8832839144820803256, '2027-01-01 07:37:33.167899+00', '{1}');
INSERT INTO pando.commits (id, created, shards) VALUES (6485412127104161459, '2027-01-01 07:37:33.171296+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (8832839144820803257, '2027-01-01 07:37:33.171182+00', '{1}');
INSERT INTO pando.commits (id, created, shards) VALUES (6485412127104161460, '2027-01-01 07:37:33.173359+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (6485412127104161461, '2027-01-01 07:37:33.177485+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (6485412127104161462, '2027-01-01 07:37:33.180056+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (6485412127104161463, '2027-01-01 07:37:33.188138+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (6485412127104161464, '2027-01-01 07:37:33.197306+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (6485412127104161465, '2027-01-01 07:37:33.199573+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (6485412127104161466, '2027-01-01 07:37:33.203061+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (1585344124833146030, '2027-01-01 07:37:33.20352+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (8832839144820803258, '2027-01-01 07:37:33.204026+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (1585344124833146031, '2027-01-01 07:37:33.205933+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6485412127104161467, '2027-01-01 07:37:33.206401+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (8832839144820803259, '2027-01-01 07:37:33.206873+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6485412127104161468, '2027-01-01 07:37:33.213735+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (8832839144820803260, '2027-01-01 07:37:33.21486+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (1585344124833146033, '2027-01-01 07:37:33.221678+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (1585344124833146034, '2027-01-01 07:37:33.226202+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (1585344124833146032, '2027-01-01 07:37:33.214174+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6485412127104161469, '2027-01-01 07:37:33.222328+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (8832839144820803261, '2027-01-01 07:37:33.22433+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6485412127104161470, '2027-01-01 07:37:33.226377+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (8832839144820803262, '2027-01-01 07:37:33.226975+00', NULL);
INSERT INTO pando.entities (kind, id, shard, version, json_text, bytes) VALUES ('label', 'projected', 0, 1, NULL, '\x0a0161');
INSERT INTO pando.entities (kind, id, shard, version, json_text, bytes) VALUES ('page', 'snapshot-city', 0, 2, '{"Words":["zürich","\"<&>\""]}', NULL);
INSERT INTO pando.entities (kind, id, shard, version, json_text, bytes) VALUES ('page', 'snapshot-sends-pending', 1, 2, '{"Words":["u"]}', NULL);
INSERT INTO pando.entities (kind, id, shard, version, json_text, bytes) VALUES ('page', 'snapshot-sends-delivered', 1, 2, '{"Words":["b","f"]}', NULL);
INSERT INTO pando.entities (kind, id, shard, version, json_text, bytes) VALUES ('page', 'snapshot-task-attempts', 1, 2, '{"Words":["a"]}', NULL);
INSERT INTO pando.entities (kind, id, shard, version, json_text, bytes) VALUES ('page', 'snapshot-keys', 1, 2, '{"Words":["ü"]}', NULL);
INSERT INTO pando.entities (kind, id, shard, version, json_text, bytes) VALUES ('label', 'snapshot-label', 0, 1, NULL, '\x0a0162');
INSERT INTO pando.entities (kind, id, shard, version, json_text, bytes) VALUES ('draft', 'snapshot-draft', 0, 1, '{"Words":["expires"]}', NULL);
INSERT INTO pando.entities (kind, id, shard, version, json_text, bytes) VALUES ('page', 'log-city', 1, 2, '{"Words":["zürich","\"<&>\""]}', NULL);
INSERT INTO pando.entities (kind, id, shard, version, json_text, bytes) VALUES ('page', 'log-sends-pending', 0, 2, '{"Words":["u"]}', NULL);
INSERT INTO pando.entities (kind, id, shard, version, json_text, bytes) VALUES ('page', 'log-sends-delivered', 1, 2, '{"Words":["b","f"]}', NULL);
INSERT INTO pando.entities (kind, id, shard, version, json_text, bytes) VALUES ('page', 'log-task-attempts', 0, 2, '{"Words":["a"]}', NULL);
INSERT INTO pando.entities (kind, id, shard, version, json_text, bytes) VALUES ('page', 'log-keys', 0, 2, '{"Words":["ü"]}', NULL);
INSERT INTO pando.entities (kind, id, shard, version, json_text, bytes) VALUES ('label', 'log-label', 0, 1, NULL, '\x0a0162');
INSERT INTO pando.entities (kind, id, shard, version, json_text, bytes) VALUES ('draft', 'log-draft', 0, 1, '{"Words":["expires"]}', NULL);
INSERT INTO pando.feed (shard, number, kind, id, name, "time", data) VALUES (0, 946684820720004, 'label', 'snapshot-label', 'replaced', 946684825720000000, '\x');
INSERT INTO pando.feed (shard, number, kind, id, name, "time", data) VALUES (0, 946684820720005, 'label', 'snapshot-label', 'labeled', 946684825720000000, '\x226122');
INSERT INTO pando.feed (shard, number, kind, id, name, "time", data) VALUES (0, 946684820720006, 'label', 'snapshot-label', '', 946684825720000000, NULL);
INSERT INTO pando.feed (shard, number, kind, id, name, "time", data) VALUES (0, 946684820720007, 'label', 'snapshot-label', 'replaced', 946684825720000000, '\x0a0161');
INSERT INTO pando.feed (shard, number, kind, id, name, "time", data) VALUES (0, 946684820720008, 'label', 'snapshot-label', 'labeled', 946684825720000000, '\x226222');
INSERT INTO pando.feed (shard, number, kind, id, name, "time", data) VALUES (0, 946684820720009, 'label', 'snapshot-label', '', 946684825720000000, NULL);
INSERT INTO pando.feed (shard, number, kind, id, name, "time", data) VALUES (0, 946684820720010, 'label', 'log-label', 'replaced', 946684830720000000, '\x');
INSERT INTO pando.feed (shard, number, kind, id, name, "time", data) VALUES (0, 946684820720011, 'label', 'log-label', 'labeled', 946684830720000000, '\x226122');
INSERT INTO pando.feed (shard, number, kind, id, name, "time", data) VALUES (0, 946684820720012, 'label', 'log-label', '', 946684830720000000, NULL);
INSERT INTO pando.feed (shard, number, kind, id, name, "time", data) VALUES (0, 946684820720013, 'label', 'log-label', 'replaced', 946684830720000000, '\x0a0161');
INSERT INTO pando.feed (shard, number, kind, id, name, "time", data) VALUES (0, 946684820720014, 'label', 'log-label', 'labeled', 946684830720000000, '\x226222');
INSERT INTO pando.feed (shard, number, kind, id, name, "time", data) VALUES (0, 946684820720015, 'label', 'log-label', '', 946684830720000000, NULL);
INSERT INTO pando.feeds (shard, trimmed, state) VALUES (1, 0, '\x22430a0561756469741a126576656e74732074797065643a6c6162656c1a127374617465732074797065643a6c6162656c220909d7538b1327f2a9d32900651070cf4c230d22350a096c6162656c2d6c6f671a126576656e74732074797065643a6c6162656c220b09d548e4768bb060e320012900651070cf4c230d');
INSERT INTO pando.feeds (shard, trimmed, state) VALUES (0, 946684820720003, '\x088393d0e393a0d701108393d0e393a0d7011a1b09a320f8a86f2ccb22108193d0e393a0d701188093d0e393a0d701224c0a0561756469741a126576656e74732074797065643a6c6162656c1a127374617465732074797065643a6c6162656c2212090de058e8b40051a7108393d0e393a0d7012900651070cf4c230d22500a096c6162656c2d6c6f671a126576656e74732074797065643a6c6162656c222609b9bb4e67744850ad108393d0e393a0d7012002288393d0e393a0d70131a320f8a86f2ccb222900651070cf4c230d');
INSERT INTO pando.history (kind, id, number, shard, name, "time", json_text, bytes) VALUES ('label', 'projected', 946684820720001, 0, 'replaced', 946684820720000000, NULL, '\x');
INSERT INTO pando.history (kind, id, number, shard, name, "time", json_text, bytes) VALUES ('label', 'projected', 946684820720002, 0, 'labeled', 946684820720000000, '"a"', NULL);
INSERT INTO pando.history (kind, id, number, shard, name, "time", json_text, bytes) VALUES ('label', 'snapshot-label', 946684820720007, 0, 'replaced', 946684825720000000, NULL, '\x0a0161');
INSERT INTO pando.history (kind, id, number, shard, name, "time", json_text, bytes) VALUES ('label', 'snapshot-label', 946684820720008, 0, 'labeled', 946684825720000000, '"b"', NULL);
INSERT INTO pando.history (kind, id, number, shard, name, "time", json_text, bytes) VALUES ('label', 'log-label', 946684820720013, 0, 'replaced', 946684830720000000, NULL, '\x0a0161');
INSERT INTO pando.history (kind, id, number, shard, name, "time", json_text, bytes) VALUES ('label', 'log-label', 946684820720014, 0, 'labeled', 946684830720000000, '"b"', NULL);
INSERT INTO pando.idempotency_keys (kind, id, key, shard, method, expiry, fingerprint, outcome) VALUES ('label', 'projected', 'a', 0, 'set', 946771220720000000, '\x34e804601d058e62f31fe21adc434516', '\x0801');
INSERT INTO pando.idempotency_keys (kind, id, key, shard, method, expiry, fingerprint, outcome) VALUES ('page', 'snapshot-task-attempts', 'OIOUUCLHU5AWEC5343BFTGROEU', 1, 'add', 946857685720000000, '\xac8d8342bbb2362d13f0a559a3621bb4', '\x080112027b7d');
INSERT INTO pando.idempotency_keys (kind, id, key, shard, method, expiry, fingerprint, outcome) VALUES ('page', 'snapshot-keys', 'rejection', 1, 'edit', 946771225720000000, '\xc8e821b0b7e06ce3c2bbf16748de9bcb', '\x08021a0d656469745f72656a6563746564220d656469745f72656a6563746564');
INSERT INTO pando.idempotency_keys (kind, id, key, shard, method, expiry, fingerprint, outcome) VALUES ('page', 'snapshot-keys', 'result', 1, 'edit', 946771225720000000, '\xc36079b361b6e364858e5b36e44d5c50', '\x0801120422c3bc22');
INSERT INTO pando.idempotency_keys (kind, id, key, shard, method, expiry, fingerprint, outcome) VALUES ('label', 'snapshot-label', 'a', 0, 'set', 946771225720000000, '\x34e804601d058e62f31fe21adc434516', '\x0801');
INSERT INTO pando.idempotency_keys (kind, id, key, shard, method, expiry, fingerprint, outcome) VALUES ('label', 'snapshot-label', 'b', 0, 'set', 946771225720000000, '\x660d1d0d1f94332838368dae1d994f61', '\x080112030a0161');
INSERT INTO pando.idempotency_keys (kind, id, key, shard, method, expiry, fingerprint, outcome) VALUES ('page', 'log-task-attempts', '34A4EJKZYZTLV4T4F76SP2GD2D', 0, 'add', 946857690720000000, '\xac8d8342bbb2362d13f0a559a3621bb4', '\x080112027b7d');
INSERT INTO pando.idempotency_keys (kind, id, key, shard, method, expiry, fingerprint, outcome) VALUES ('page', 'log-keys', 'rejection', 0, 'edit', 946771230720000000, '\xc8e821b0b7e06ce3c2bbf16748de9bcb', '\x08021a0d656469745f72656a6563746564220d656469745f72656a6563746564');
INSERT INTO pando.idempotency_keys (kind, id, key, shard, method, expiry, fingerprint, outcome) VALUES ('page', 'log-keys', 'result', 0, 'edit', 946771230720000000, '\xc36079b361b6e364858e5b36e44d5c50', '\x0801120422c3bc22');
INSERT INTO pando.idempotency_keys (kind, id, key, shard, method, expiry, fingerprint, outcome) VALUES ('label', 'log-label', 'a', 0, 'set', 946771230720000000, '\x34e804601d058e62f31fe21adc434516', '\x0801');
INSERT INTO pando.idempotency_keys (kind, id, key, shard, method, expiry, fingerprint, outcome) VALUES ('label', 'log-label', 'b', 0, 'set', 946771230720000000, '\x660d1d0d1f94332838368dae1d994f61', '\x080112030a0161');
INSERT INTO pando.marks (shard, name, value) VALUES (0, 'sent', 946684846669823);
INSERT INTO pando.marks (shard, name, value) VALUES (1, 'sent', 946684846669823);
INSERT INTO pando.migrations (version, applied) VALUES (1, '2027-01-01 07:37:32.702985+00');
INSERT INTO pando.outbox (shard, number, kind, id, method, since, data) VALUES (0, 946684825720003, 'page', 'snapshot-sends-pending', 'add', 946684825720000000, '\x0a032275223a280a0a74797065643a70616765120e736e617073686f742d73656e64731a0a24756e68616e646c6564');
INSERT INTO pando.outbox (shard, number, kind, id, method, since, data) VALUES (0, 946684825720004, 'page', 'snapshot-sends-pending', 'add-later', 946684825720000000, '\x0a277b22576f7264223a2263222c2252656a656374223a66616c73652c2254616773223a6e756c6c7d3a280a0a74797065643a70616765120e736e617073686f742d73656e64731a0a24756e68616e646c6564');
INSERT INTO pando.outbox (shard, number, kind, id, method, since, data) VALUES (0, 946684825720005, 'page', 'snapshot-sends-pending', 'add-later', 946684825720000000, '\x0a267b22576f7264223a2264222c2252656a656374223a747275652c2254616773223a6e756c6c7d3a240a0a74797065643a70616765120e736e617073686f742d73656e64731a06626f756e6365');
INSERT INTO pando.outbox (shard, number, kind, id, method, since, data) VALUES (0, 946684825720006, 'page', 'snapshot-sends-pending', 'add-later', 946684825720000000, '\x0a277b22576f7264223a2265222c2252656a656374223a66616c73652c2254616773223a6e756c6c7d3a280a0a74797065643a70616765120e736e617073686f742d73656e64731a0a24756e68616e646c6564');
INSERT INTO pando.outbox (shard, number, kind, id, method, since, data) VALUES (0, 946684825720009, '', 'parked:0d234cd54f4b0e00d4d1e53c', '', 946684825720000000, '\x0a1c0a0a74797065643a70616765120e736e617073686f742d73656e647312300a0a74797065643a706167651215736e617073686f742d73656e64732d7061726b65641a0b6164642d6f722d7061726b1a2f0a032261223a280a0a74797065643a70616765120e736e617073686f742d73656e64731a0a24756e68616e646c6564220d656469745f72656a656374656429000e4b4fd54c230d');
INSERT INTO pando.outbox (shard, number, kind, id, method, since, data) VALUES (0, 946684830720003, 'page', 'log-sends-pending', 'add', 946684830720000000, '\x0a032275223a230a0a74797065643a7061676512096c6f672d73656e64731a0a24756e68616e646c6564');
INSERT INTO pando.outbox (shard, number, kind, id, method, since, data) VALUES (0, 946684830720004, 'page', 'log-sends-pending', 'add-later', 946684830720000000, '\x0a277b22576f7264223a2263222c2252656a656374223a66616c73652c2254616773223a6e756c6c7d3a230a0a74797065643a7061676512096c6f672d73656e64731a0a24756e68616e646c6564');
INSERT INTO pando.outbox (shard, number, kind, id, method, since, data) VALUES (0, 946684830720005, 'page', 'log-sends-pending', 'add-later', 946684830720000000, '\x0a267b22576f7264223a2264222c2252656a656374223a747275652c2254616773223a6e756c6c7d3a1f0a0a74797065643a7061676512096c6f672d73656e64731a06626f756e6365');
INSERT INTO pando.outbox (shard, number, kind, id, method, since, data) VALUES (0, 946684830720006, 'page', 'log-sends-pending', 'add-later', 946684830720000000, '\x0a277b22576f7264223a2265222c2252656a656374223a66616c73652c2254616773223a6e756c6c7d3a230a0a74797065643a7061676512096c6f672d73656e64731a0a24756e68616e646c6564');
INSERT INTO pando.outbox (shard, number, kind, id, method, since, data) VALUES (0, 946684830720008, '', 'parked:0d234cd679510000d2e51a3b', '', 946684830720000000, '\x0a170a0a74797065643a7061676512096c6f672d73656e6473122b0a0a74797065643a7061676512106c6f672d73656e64732d7061726b65641a0b6164642d6f722d7061726b1a2a0a032261223a230a0a74797065643a7061676512096c6f672d73656e64731a0a24756e68616e646c6564220d656469745f72656a65637465642900005179d64c230d');
INSERT INTO pando.projection_offsets (projection, shard, build, commits, data) VALUES ('label-log', 1, -2062454516294072107, 1, '\x09d548e4768bb060e32001');
INSERT INTO pando.projection_offsets (projection, shard, build, commits, data) VALUES ('label-log', 0, -5958182642224546887, 2, '\x09b9bb4e67744850ad108393d0e393a0d7012002288393d0e393a0d70131a320f8a86f2ccb22');
INSERT INTO pando.received (shard, sender, number, low, kind, id) VALUES (1, 0, 946684825720003, 946684825720001, 'page', 'snapshot-sends-pending');
INSERT INTO pando.received (shard, sender, number, low, kind, id) VALUES (1, 0, 946684825720007, 946684825720001, 'page', 'snapshot-sends-delivered');
INSERT INTO pando.received (shard, sender, number, low, kind, id) VALUES (0, 0, 946684825720008, 946684825720001, 'page', 'snapshot-sends');
INSERT INTO pando.received (shard, sender, number, low, kind, id) VALUES (0, 0, 946684830720003, 946684825720003, 'page', 'log-sends-pending');
INSERT INTO pando.received (shard, sender, number, low, kind, id) VALUES (1, 0, 946684830720001, 946684825720003, 'page', 'log-sends-parked');
INSERT INTO pando.received (shard, sender, number, low, kind, id) VALUES (0, 1, 946684830720001, 946684830720001, 'page', 'log-sends');
INSERT INTO pando.received (shard, sender, number, low, kind, id) VALUES (1, 0, 946684830720002, 946684825720003, 'page', 'log-sends-delivered');
INSERT INTO pando.received (shard, sender, number, low, kind, id) VALUES (1, 0, 946684830720007, 946684825720003, 'page', 'log-sends-delivered');
INSERT INTO pando.shards (shard, token, run, tenure, address, uid, view, seq) VALUES (0, 3941419265635452822, 1, 7209611369847543853, 'n1:1', 992670960845661545, 2, 3);
INSERT INTO pando.shards (shard, token, run, tenure, address, uid, view, seq) VALUES (1, 2098339063301914348, 2, 7209611369847543853, 'n3:1', 992670960844877052, 3, 4);
INSERT INTO pando.timers (kind, id, internal, name, shard, due, run, seq, method, data) VALUES ('pando.job', 'nightly', false, 'tick', 0, 946686600000000000, 1, 1, 'tick', '\x0a027b7d1a11120a33302030202a202a202a1a03555443');
INSERT INTO pando.timers (kind, id, internal, name, shard, due, run, seq, method, data) VALUES ('page', 'snapshot-timers', false, 'a', 1, 946687225720000000, 2, 2, 'add', '\x0a032261221a0708808097d9ec45');
INSERT INTO pando.timers (kind, id, internal, name, shard, due, run, seq, method, data) VALUES ('page', 'snapshot-timers', false, 'b', 1, 946687800000000000, 2, 3, 'add', '\x0a032262221a11120a35302030202a202a202a1a03555443');
INSERT INTO pando.timers (kind, id, internal, name, shard, due, run, seq, method, data) VALUES ('page', 'snapshot-timers', false, 'c', 1, 946688340000000000, 2, 4, 'add', '\x0a03226322');
INSERT INTO pando.timers (kind, id, internal, name, shard, due, run, seq, method, data) VALUES ('page', 'snapshot-timers', false, 'd', 1, 946688460000000000, 2, 5, 'add', '\x0a03226422');
INSERT INTO pando.timers (kind, id, internal, name, shard, due, run, seq, method, data) VALUES ('page', 'snapshot-task', true, 'task a', 0, 0, 1, 2, 'capitalize', '\x0a0322612221000e4b4fd54c230d2a1a4f494f5555434c485535415745433533343342465447524f4555');
INSERT INTO pando.timers (kind, id, internal, name, shard, due, run, seq, method, data) VALUES ('draft', 'snapshot-draft', true, 'expiry', 0, 946686738220000000, 1, 3, '$expire', '\x2100d3d080ef4c230d');
INSERT INTO pando.timers (kind, id, internal, name, shard, due, run, seq, method, data) VALUES ('page', 'log-timers', false, 'a', 0, 946687230720000000, 1, 4, 'add', '\x0a032261221a0708808097d9ec45');
INSERT INTO pando.timers (kind, id, internal, name, shard, due, run, seq, method, data) VALUES ('page', 'log-timers', false, 'b', 0, 946687800000000000, 1, 5, 'add', '\x0a032262221a11120a35302030202a202a202a1a03555443');
INSERT INTO pando.timers (kind, id, internal, name, shard, due, run, seq, method, data) VALUES ('page', 'log-timers', false, 'c', 0, 946688340000000000, 1, 6, 'add', '\x0a03226322');
INSERT INTO pando.timers (kind, id, internal, name, shard, due, run, seq, method, data) VALUES ('page', 'log-timers', false, 'd', 0, 946688460000000000, 1, 7, 'add', '\x0a03226422');
INSERT INTO pando.timers (kind, id, internal, name, shard, due, run, seq, method, data) VALUES ('page', 'log-task', true, 'task a', 1, 0, 2, 8, 'capitalize', '\x0a032261222100005179d64c230d2a1a33344134454a4b5a595a544c5634543446373653503247443244');
INSERT INTO pando.timers (kind, id, internal, name, shard, due, run, seq, method, data) VALUES ('draft', 'log-draft', true, 'expiry', 0, 946686743220000000, 1, 9, '$expire', '\x2100c5d6aaf04c230d');
INSERT INTO public.label_log ("position", id, label) VALUES (1, 'projected', 'a');
SELECT pg_catalog.setval('public.label_log_position_seq', 1, true);
ALTER TABLE ONLY pando.calls
    ADD CONSTRAINT calls_pkey PRIMARY KEY (shard, session);
ALTER TABLE ONLY pando.cluster
    ADD CONSTRAINT cluster_pkey PRIMARY KEY (singleton);
ALTER TABLE ONLY pando.commits
    ADD CONSTRAINT commits_pkey PRIMARY KEY (id);
ALTER TABLE ONLY pando.entities
    ADD CONSTRAINT entities_pkey PRIMARY KEY (kind, id);
ALTER TABLE ONLY pando.erasures
    ADD CONSTRAINT erasures_pkey PRIMARY KEY (kind, id, number);
ALTER TABLE ONLY pando.feed
    ADD CONSTRAINT feed_pkey PRIMARY KEY (shard, number);
ALTER TABLE ONLY pando.feeds
    ADD CONSTRAINT feeds_pkey PRIMARY KEY (shard);
ALTER TABLE ONLY pando.history
    ADD CONSTRAINT history_pkey PRIMARY KEY (kind, id, number);
ALTER TABLE ONLY pando.idempotency_keys
    ADD CONSTRAINT idempotency_keys_pkey PRIMARY KEY (kind, id, key);
ALTER TABLE ONLY pando.marks
    ADD CONSTRAINT marks_pkey PRIMARY KEY (shard, name);
ALTER TABLE ONLY pando.migrations
    ADD CONSTRAINT migrations_pkey PRIMARY KEY (version);
ALTER TABLE ONLY pando.outbox
    ADD CONSTRAINT outbox_pkey PRIMARY KEY (shard, number);
ALTER TABLE ONLY pando.projection_offsets
    ADD CONSTRAINT projection_offsets_pkey PRIMARY KEY (projection, shard);
ALTER TABLE ONLY pando.received
    ADD CONSTRAINT received_pkey PRIMARY KEY (shard, sender, number);
ALTER TABLE ONLY pando.shards
    ADD CONSTRAINT shards_pkey PRIMARY KEY (shard);
ALTER TABLE ONLY pando.timers
    ADD CONSTRAINT timers_pkey PRIMARY KEY (kind, id, internal, name);
CREATE INDEX entities_by_shard ON pando.entities USING btree (shard, kind, id) WHERE (shard >= 0);
CREATE INDEX entities_by_version ON pando.entities USING btree (version, kind) WHERE (version > 0);
CREATE INDEX feed_by_name ON pando.feed USING btree (name, kind) WHERE (length(name) > 0);
CREATE INDEX history_by_name ON pando.history USING btree (name, kind) WHERE (length(name) > 0);
CREATE INDEX history_by_number ON pando.history USING btree (shard, number) WHERE (name <> ''::text);
CREATE INDEX history_by_shard ON pando.history USING btree (shard, kind, id, number) WHERE (shard >= 0);
CREATE INDEX idempotency_keys_by_expiry ON pando.idempotency_keys USING btree (shard, expiry);
CREATE INDEX timers_by_due ON pando.timers USING btree (shard, due, kind, id) WHERE (shard >= 0);
CREATE INDEX timers_by_method ON pando.timers USING btree (method, kind) WHERE (method <> ''::text);
