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
INSERT INTO pando.calls (shard, session, number, handled, expiry, outcome) VALUES (1, 6127162131623379059, 2, 946684825720000000, 946684885720000000, '\x080112027b7d');
INSERT INTO pando.calls (shard, session, number, handled, expiry, outcome) VALUES (1, 6050759371264941559, 37, 946684830720000000, 946684890720000000, '\x080112027b7d');
INSERT INTO pando.calls (shard, session, number, handled, expiry, outcome) VALUES (0, 8896250035934343061, 2, 946684830720000000, 946684890720000000, '\x080112027b7d');
INSERT INTO pando.calls (shard, session, number, handled, expiry, outcome) VALUES (0, 6050759371264941559, 44, 946684830720000000, 946684890720000000, '\x08011209226578706972657322');
INSERT INTO pando.cluster (singleton, store_id, name, shards, holder, tenure, counter, last_join) VALUES (true, 242300417017862653, 'test', 2, '00dc6acfadf4ff0df0107288226f0901/0', 4651045434572325737, 109, 1);
INSERT INTO pando.commits (id, created, shards) VALUES (1788923124676019677, '2027-01-01 07:16:20.672918+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6244969716138127115, '2027-01-01 07:16:20.675786+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (1013429158225508497, '2027-01-01 07:16:20.688125+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (1262735423695398077, '2027-01-01 07:16:20.695099+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (1262735423695398078, '2027-01-01 07:16:20.709841+00', '{1}');
INSERT INTO pando.commits (id, created, shards) VALUES (6244969716138127116, '2027-01-01 07:16:20.709849+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6244969716138127117, '2027-01-01 07:16:20.736887+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (6244969716138127118, '2027-01-01 07:16:20.744267+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (4971488479981855674, '2027-01-01 07:16:20.79336+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6244969716138127119, '2027-01-01 07:16:20.795492+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (1262735423695398080, '2027-01-01 07:16:20.796797+00', '{1}');
INSERT INTO pando.commits (id, created, shards) VALUES (6244969716138127120, '2027-01-01 07:16:20.797292+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (1262735423695398081, '2027-01-01 07:16:20.798623+00', '{1}');
INSERT INTO pando.commits (id, created, shards) VALUES (6244969716138127121, '2027-01-01 07:16:20.798961+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (1262735423695398079, '2027-01-01 07:16:20.79935+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (5838264222402606350, '2027-01-01 07:16:20.804427+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6244969716138127122, '2027-01-01 07:16:20.805541+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (1262735423695398082, '2027-01-01 07:16:20.805831+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (5838264222402606351, '2027-01-01 07:16:20.808349+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (1262735423695398083, '2027-01-01 07:16:20.809461+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6244969716138127123, '2027-01-01 07:16:20.80979+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (5838264222402606352, '2027-01-01 07:16:20.810196+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6244969716138127124, '2027-01-01 07:16:20.810987+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (1262735423695398084, '2027-01-01 07:16:20.816268+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (5838264222402606353, '2027-01-01 07:16:20.816702+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6244969716138127125, '2027-01-01 07:16:20.821217+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (1262735423695398085, '2027-01-01 07:16:20.821699+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (5838264222402606354, '2027-01-01 07:16:20.822157+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6244969716138127126, '2027-01-01 07:16:20.823309+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (1262735423695398086, '2027-01-01 07:16:20.823648+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (5838264222402606355, '2027-01-01 07:16:20.824024+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6244969716138127127, '2027-01-01 07:16:20.83225+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (1262735423695398087, '2027-01-01 07:16:20.832669+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (5838264222402606356, '2027-01-01 07:16:20.833078+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6244969716138127128, '2027-01-01 07:16:20.833972+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (1262735423695398088, '2027-01-01 07:16:20.834229+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (5838264222402606357, '2027-01-01 07:16:20.834639+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6244969716138127129, '2027-01-01 07:16:20.835761+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (1262735423695398089, '2027-01-01 07:16:20.836181+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (5838264222402606358, '2027-01-01 07:16:20.844115+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6244969716138127130, '2027-01-01 07:16:20.851737+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (1262735423695398090, '2027-01-01 07:16:20.853675+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (5838264222402606359, '2027-01-01 07:16:20.861731+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6244969716138127131, '2027-01-01 07:16:20.862956+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (1262735423695398091, '2027-01-01 07:16:20.863272+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (5838264222402606360, '2027-01-01 07:16:20.863965+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6244969716138127132, '2027-01-01 07:16:20.867566+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (1262735423695398092, '2027-01-01 07:16:20.876111+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (5838264222402606361, '2027-01-01 07:16:20.876717+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6244969716138127133, '2027-01-01 07:16:20.878294+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (1262735423695398093, '2027-01-01 07:16:20.878908+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (5838264222402606362, '2027-01-01 07:16:20.879349+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6244969716138127134, '2027-01-01 07:16:20.880269+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (1262735423695398094, '2027-01-01 07:16:20.882186+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (5838264222402606363, '2027-01-01 07:16:20.882631+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6244969716138127135, '2027-01-01 07:16:20.883518+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (1262735423695398095, '2027-01-01 07:16:20.883761+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (5838264222402606364, '2027-01-01 07:16:20.884116+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6244969716138127136, '2027-01-01 07:16:20.884927+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (1262735423695398096, '2027-01-01 07:16:20.885153+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (5838264222402606365, '2027-01-01 07:16:20.885529+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (1262735423695398097, '2027-01-01 07:16:20.886305+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6244969716138127137, '2027-01-01 07:16:20.888344+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (5838264222402606366, '2027-01-01 07:16:20.888703+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (1262735423695398098, '2027-01-01 07:16:20.889449+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6244969716138127138, '2027-01-01 07:16:20.896106+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (5838264222402606367, '2027-01-01 07:16:20.896616+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6244969716138127139, '2027-01-01 07:16:20.897757+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (1262735423695398099, '2027-01-01 07:16:20.898111+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (5838264222402606368, '2027-01-01 07:16:20.898497+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (1262735423695398100, '2027-01-01 07:16:20.90065+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6244969716138127140, '2027-01-01 07:16:20.900972+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (5838264222402606369, '2027-01-01 07:16:20.903146+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6244969716138127141, '2027-01-01 07:16:20.916103+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (1262735423695398101, '2027-01-01 07:16:20.942541+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6244969716138127142, '2027-01-01 07:16:20.942429+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (5838264222402606370, '2027-01-01 07:16:20.943355+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6244969716138127143, '2027-01-01 07:16:20.943974+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (6244969716138127144, '2027-01-01 07:16:20.945215+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (1262735423695398102, '2027-01-01 07:16:20.94683+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6244969716138127145, '2027-01-01 07:16:20.946663+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (5838264222402606371, '2027-01-01 07:16:20.956432+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6244969716138127146, '2027-01-01 07:16:20.957806+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (1262735423695398103, '2027-01-01 07:16:20.958166+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (5838264222402606372, '2027-01-01 07:16:20.958612+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6244969716138127147, '2027-01-01 07:16:20.959698+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (1262735423695398104, '2027-01-01 07:16:20.964124+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (5838264222402606373, '2027-01-01 07:16:20.964619+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6244969716138127148, '2027-01-01 07:16:20.965769+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (1262735423695398105, '2027-01-01 07:16:20.96602+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (5838264222402606374, '2027-01-01 07:16:20.966508+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6244969716138127149, '2027-01-01 07:16:20.96875+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (1262735423695398106, '2027-01-01 07:16:20.977622+00', '{1}');
INSERT INTO pando.commits (id, created, shards) VALUES (1262735423695398107, '2027-01-01 07:16:20.984121+00', '{1}');
INSERT INTO pando.commits (id, created, shards) VALUES (1262735423695398108, '2027-01-01 07:16:20.992113+00', '{1}');
INSERT INTO pando.commits (id, created, shards) VALUES (1262735423695398109, '2027-01-01 07:16:20.994305+00', '{1}');
INSERT INTO pando.commits (id, created, shards) VALUES (6244969716138127150, '2027-01-01 07:16:20.998253+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (1262735423695398110, '2027-01-01 07:16:21.002083+00', '{1}');
INSERT INTO pando.commits (id, created, shards) VALUES (6244969716138127151, '2027-01-01 07:16:21.005143+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (1262735423695398111, '2027-01-01 07:16:21.014355+00', '{1}');
INSERT INTO pando.commits (id, created, shards) VALUES (6244969716138127152, '2027-01-01 07:16:21.016116+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (6244969716138127153, '2027-01-01 07:16:21.022852+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (1262735423695398112, '2027-01-01 07:16:21.023469+00', '{1}');
INSERT INTO pando.commits (id, created, shards) VALUES (1262735423695398113, '2027-01-01 07:16:21.029443+00', '{1}');
INSERT INTO pando.commits (id, created, shards) VALUES (6244969716138127154, '2027-01-01 07:16:21.029501+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (6244969716138127155, '2027-01-01 07:16:21.040124+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (6244969716138127156, '2027-01-01 07:16:21.042542+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (6244969716138127157, '2027-01-01 07:16:21.058194+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (6244969716138127158, '2027-01-01 07:16:21.076132+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (1262735423695398114, '2027-01-01 07:16:21.097539+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6244969716138127159, '2027-01-01 07:16:21.098175+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (5838264222402606375, '2027-01-01 07:16:21.104483+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (1262735423695398115, '2027-01-01 07:16:21.110028+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6244969716138127160, '2027-01-01 07:16:21.112429+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (5838264222402606376, '2027-01-01 07:16:21.113526+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6244969716138127161, '2027-01-01 07:16:21.122538+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (1262735423695398116, '2027-01-01 07:16:21.124112+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (5838264222402606377, '2027-01-01 07:16:21.124671+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (1262735423695398117, '2027-01-01 07:16:21.12579+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6244969716138127162, '2027-01-01 07:16:21.125956+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (5838264222402606378, '2027-01-01 07:16:21.127991+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (1262735423695398118, '2027-01-01 07:16:21.128763+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6244969716138127163, '2027-01-01 07:16:21.12915+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (5838264222402606379, '2027-01-01 07:16:21.143136+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (1262735423695398119, '2027-01-01 07:16:21.14679+00', '{1}');
INSERT INTO pando.commits (id, created, shards) VALUES (1262735423695398120, '2027-01-01 07:16:21.15341+00', '{1}');
INSERT INTO pando.commits (id, created, shards) VALUES (1262735423695398121, '2027-01-01 07:16:21.157423+00', '{1}');
INSERT INTO pando.commits (id, created, shards) VALUES (6244969716138127164, '2027-01-01 07:16:21.165296+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (6244969716138127165, '2027-01-01 07:16:21.168596+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (6244969716138127166, '2027-01-01 07:16:21.173185+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (1262735423695398122, '2027-01-01 07:16:21.183208+00', '{1}');
INSERT INTO pando.commits (id, created, shards) VALUES (1262735423695398123, '2027-01-01 07:16:21.191496+00', '{1}');
INSERT INTO pando.commits (id, created, shards) VALUES (1262735423695398124, '2027-01-01 07:16:21.196446+00', '{1}');
INSERT INTO pando.commits (id, created, shards) VALUES (6244969716138127167, '2027-01-01 07:16:21.196835+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (1262735423695398125, '2027-01-01 07:16:21.208216+00', '{1}');
INSERT INTO pando.commits (id, created, shards) VALUES (6244969716138127168, '2027-01-01 07:16:21.207054+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (6244969716138127169, '2027-01-01 07:16:21.220093+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (6244969716138127170, '2027-01-01 07:16:21.22811+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (6244969716138127171, '2027-01-01 07:16:21.240113+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (6244969716138127172, '2027-01-01 07:16:21.245129+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (6244969716138127173, '2027-01-01 07:16:21.248672+00', '{0}');
INSERT INTO pando.commits (id, created, shards) VALUES (1262735423695398126, '2027-01-01 07:16:21.256345+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6244969716138127174, '2027-01-01 07:16:21.256619+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (5838264222402606380, '2027-01-01 07:16:21.257247+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (1262735423695398127, '2027-01-01 07:16:21.258735+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6244969716138127175, '2027-01-01 07:16:21.259105+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (5838264222402606381, '2027-01-01 07:16:21.260856+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6244969716138127176, '2027-01-01 07:16:21.276124+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (1262735423695398128, '2027-01-01 07:16:21.276107+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (5838264222402606382, '2027-01-01 07:16:21.278732+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (1262735423695398129, '2027-01-01 07:16:21.279784+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6244969716138127177, '2027-01-01 07:16:21.279894+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (5838264222402606383, '2027-01-01 07:16:21.280647+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (1262735423695398130, '2027-01-01 07:16:21.28388+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (5838264222402606384, '2027-01-01 07:16:21.28846+00', NULL);
INSERT INTO pando.commits (id, created, shards) VALUES (6244969716138127178, '2027-01-01 07:16:21.283457+00', NULL);
INSERT INTO pando.entities (kind, id, shard, version, json_text, bytes) VALUES ('label', 'projected', 0, 1, NULL, '\x0a0161');
INSERT INTO pando.entities (kind, id, shard, version, json_text, bytes) VALUES ('page', 'snapshot-city', 0, 2, '{"Words":["zürich","\"<&>\""]}', NULL);
INSERT INTO pando.entities (kind, id, shard, version, json_text, bytes) VALUES ('page', 'snapshot-sends-delivered', 1, 2, '{"Words":["b","f"]}', NULL);
INSERT INTO pando.entities (kind, id, shard, version, json_text, bytes) VALUES ('page', 'snapshot-task-attempts', 1, 2, '{"Words":["a"]}', NULL);
INSERT INTO pando.entities (kind, id, shard, version, json_text, bytes) VALUES ('page', 'snapshot-keys', 1, 2, '{"Words":["ü"]}', NULL);
INSERT INTO pando.entities (kind, id, shard, version, json_text, bytes) VALUES ('label', 'snapshot-label', 0, 1, NULL, '\x0a0162');
INSERT INTO pando.entities (kind, id, shard, version, json_text, bytes) VALUES ('draft', 'snapshot-draft', 0, 1, '{"Words":["expires"]}', NULL);
INSERT INTO pando.entities (kind, id, shard, version, json_text, bytes) VALUES ('page', 'log-city', 1, 2, '{"Words":["zürich","\"<&>\""]}', NULL);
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
INSERT INTO pando.feeds (shard, trimmed, state) VALUES (1, 0, '\x22430a0561756469741a126576656e74732074797065643a6c6162656c1a127374617465732074797065643a6c6162656c22090935ca816fca4028a32900651070cf4c230d22350a096c6162656c2d6c6f671a126576656e74732074797065643a6c6162656c220b097be5ab4ed6cc986420012900651070cf4c230d');
INSERT INTO pando.feeds (shard, trimmed, state) VALUES (0, 946684820720003, '\x088393d0e393a0d701108393d0e393a0d7011a1b09ed3cf79e884f0e84108193d0e393a0d701188093d0e393a0d701224c0a0561756469741a126576656e74732074797065643a6c6162656c1a127374617465732074797065643a6c6162656c2212095dc49abe6567bf1b108393d0e393a0d7012900651070cf4c230d22500a096c6162656c2d6c6f671a126576656e74732074797065643a6c6162656c222609ebd68ff2758a5f6c108393d0e393a0d7012002288393d0e393a0d70131ed3cf79e884f0e842900651070cf4c230d');
INSERT INTO pando.history (kind, id, number, shard, name, "time", json_text, bytes) VALUES ('label', 'projected', 946684820720001, 0, 'replaced', 946684820720000000, NULL, '\x');
INSERT INTO pando.history (kind, id, number, shard, name, "time", json_text, bytes) VALUES ('label', 'projected', 946684820720002, 0, 'labeled', 946684820720000000, '"a"', NULL);
INSERT INTO pando.history (kind, id, number, shard, name, "time", json_text, bytes) VALUES ('label', 'snapshot-label', 946684820720007, 0, 'replaced', 946684825720000000, NULL, '\x0a0161');
INSERT INTO pando.history (kind, id, number, shard, name, "time", json_text, bytes) VALUES ('label', 'snapshot-label', 946684820720008, 0, 'labeled', 946684825720000000, '"b"', NULL);
INSERT INTO pando.history (kind, id, number, shard, name, "time", json_text, bytes) VALUES ('label', 'log-label', 946684820720013, 0, 'replaced', 946684830720000000, NULL, '\x0a0161');
INSERT INTO pando.history (kind, id, number, shard, name, "time", json_text, bytes) VALUES ('label', 'log-label', 946684820720014, 0, 'labeled', 946684830720000000, '"b"', NULL);
INSERT INTO pando.idempotency_keys (kind, id, key, shard, method, expiry, fingerprint, outcome) VALUES ('label', 'projected', 'a', 0, 'set', 946771220720000000, '\x34e804601d058e62f31fe21adc434516', '\x0801');
INSERT INTO pando.idempotency_keys (kind, id, key, shard, method, expiry, fingerprint, outcome) VALUES ('page', 'snapshot-task-attempts', 'LALSZUPWEAWIWUA5Y4DZ3AKWZI', 1, 'add', 946857685720000000, '\xac8d8342bbb2362d13f0a559a3621bb4', '\x080112027b7d');
INSERT INTO pando.idempotency_keys (kind, id, key, shard, method, expiry, fingerprint, outcome) VALUES ('page', 'snapshot-keys', 'rejection', 1, 'edit', 946771225720000000, '\xc8e821b0b7e06ce3c2bbf16748de9bcb', '\x08021a0d656469745f72656a6563746564220d656469745f72656a6563746564');
INSERT INTO pando.idempotency_keys (kind, id, key, shard, method, expiry, fingerprint, outcome) VALUES ('page', 'snapshot-keys', 'result', 1, 'edit', 946771225720000000, '\xc36079b361b6e364858e5b36e44d5c50', '\x0801120422c3bc22');
INSERT INTO pando.idempotency_keys (kind, id, key, shard, method, expiry, fingerprint, outcome) VALUES ('label', 'snapshot-label', 'a', 0, 'set', 946771225720000000, '\x34e804601d058e62f31fe21adc434516', '\x0801');
INSERT INTO pando.idempotency_keys (kind, id, key, shard, method, expiry, fingerprint, outcome) VALUES ('label', 'snapshot-label', 'b', 0, 'set', 946771225720000000, '\x660d1d0d1f94332838368dae1d994f61', '\x080112030a0161');
INSERT INTO pando.idempotency_keys (kind, id, key, shard, method, expiry, fingerprint, outcome) VALUES ('page', 'log-keys', 'rejection', 0, 'edit', 946771230720000000, '\xc8e821b0b7e06ce3c2bbf16748de9bcb', '\x08021a0d656469745f72656a6563746564220d656469745f72656a6563746564');
INSERT INTO pando.idempotency_keys (kind, id, key, shard, method, expiry, fingerprint, outcome) VALUES ('page', 'log-task-attempts', 'JEB6ZVVS2MLKKA3G7WTQ5QO3N7', 0, 'add', 946857690720000000, '\xac8d8342bbb2362d13f0a559a3621bb4', '\x080112027b7d');
INSERT INTO pando.idempotency_keys (kind, id, key, shard, method, expiry, fingerprint, outcome) VALUES ('page', 'log-keys', 'result', 0, 'edit', 946771230720000000, '\xc36079b361b6e364858e5b36e44d5c50', '\x0801120422c3bc22');
INSERT INTO pando.idempotency_keys (kind, id, key, shard, method, expiry, fingerprint, outcome) VALUES ('label', 'log-label', 'a', 0, 'set', 946771230720000000, '\x34e804601d058e62f31fe21adc434516', '\x0801');
INSERT INTO pando.idempotency_keys (kind, id, key, shard, method, expiry, fingerprint, outcome) VALUES ('label', 'log-label', 'b', 0, 'set', 946771230720000000, '\x660d1d0d1f94332838368dae1d994f61', '\x080112030a0161');
INSERT INTO pando.marks (shard, name, value) VALUES (0, 'sent', 946684846669823);
INSERT INTO pando.marks (shard, name, value) VALUES (1, 'sent', 946684846669823);
INSERT INTO pando.migrations (version, applied) VALUES (1, '2027-01-01 07:16:20.544122+00');
INSERT INTO pando.outbox (shard, number, kind, id, method, since, data) VALUES (0, 946684825720003, 'page', 'snapshot-sends-pending', 'add-later', 946684825720000000, '\x0a277b22576f7264223a2263222c2252656a656374223a66616c73652c2254616773223a6e756c6c7d3a280a0a74797065643a70616765120e736e617073686f742d73656e64731a0a24756e68616e646c6564');
INSERT INTO pando.outbox (shard, number, kind, id, method, since, data) VALUES (0, 946684825720004, 'page', 'snapshot-sends-pending', 'add-later', 946684825720000000, '\x0a267b22576f7264223a2264222c2252656a656374223a747275652c2254616773223a6e756c6c7d3a240a0a74797065643a70616765120e736e617073686f742d73656e64731a06626f756e6365');
INSERT INTO pando.outbox (shard, number, kind, id, method, since, data) VALUES (0, 946684825720005, 'page', 'snapshot-sends-pending', 'add-later', 946684825720000000, '\x0a277b22576f7264223a2265222c2252656a656374223a66616c73652c2254616773223a6e756c6c7d3a280a0a74797065643a70616765120e736e617073686f742d73656e64731a0a24756e68616e646c6564');
INSERT INTO pando.outbox (shard, number, kind, id, method, since, data) VALUES (0, 946684825720008, '', 'parked:0d234cd54f4b0e00e7b82041', '', 946684825720000000, '\x0a1c0a0a74797065643a70616765120e736e617073686f742d73656e647312300a0a74797065643a706167651215736e617073686f742d73656e64732d7061726b65641a0b6164642d6f722d7061726b1a2f0a032261223a280a0a74797065643a70616765120e736e617073686f742d73656e64731a0a24756e68616e646c6564220d656469745f72656a656374656429000e4b4fd54c230d');
INSERT INTO pando.outbox (shard, number, kind, id, method, since, data) VALUES (0, 946684830720003, 'page', 'log-sends-pending', 'add-later', 946684830720000000, '\x0a277b22576f7264223a2263222c2252656a656374223a66616c73652c2254616773223a6e756c6c7d3a230a0a74797065643a7061676512096c6f672d73656e64731a0a24756e68616e646c6564');
INSERT INTO pando.outbox (shard, number, kind, id, method, since, data) VALUES (0, 946684830720004, 'page', 'log-sends-pending', 'add-later', 946684830720000000, '\x0a267b22576f7264223a2264222c2252656a656374223a747275652c2254616773223a6e756c6c7d3a1f0a0a74797065643a7061676512096c6f672d73656e64731a06626f756e6365');
INSERT INTO pando.outbox (shard, number, kind, id, method, since, data) VALUES (0, 946684830720005, 'page', 'log-sends-pending', 'add-later', 946684830720000000, '\x0a277b22576f7264223a2265222c2252656a656374223a66616c73652c2254616773223a6e756c6c7d3a230a0a74797065643a7061676512096c6f672d73656e64731a0a24756e68616e646c6564');
INSERT INTO pando.outbox (shard, number, kind, id, method, since, data) VALUES (0, 946684830720007, '', 'parked:0d234cd6795100007eb6a815', '', 946684830720000000, '\x0a170a0a74797065643a7061676512096c6f672d73656e6473122b0a0a74797065643a7061676512106c6f672d73656e64732d7061726b65641a0b6164642d6f722d7061726b1a2a0a032261223a230a0a74797065643a7061676512096c6f672d73656e64731a0a24756e68616e646c6564220d656469745f72656a65637465642900005179d64c230d');
INSERT INTO pando.projection_offsets (projection, shard, build, commits, data) VALUES ('label-log', 1, 7248768821067769211, 1, '\x097be5ab4ed6cc98642001');
INSERT INTO pando.projection_offsets (projection, shard, build, commits, data) VALUES ('label-log', 0, 7809112518069049067, 2, '\x09ebd68ff2758a5f6c108393d0e393a0d7012002288393d0e393a0d70131ed3cf79e884f0e84');
INSERT INTO pando.received (shard, sender, number, low, kind, id) VALUES (1, 0, 946684825720006, 946684825720001, 'page', 'snapshot-sends-delivered');
INSERT INTO pando.received (shard, sender, number, low, kind, id) VALUES (0, 0, 946684825720001, 946684825720001, 'page', 'snapshot-sends-parked');
INSERT INTO pando.received (shard, sender, number, low, kind, id) VALUES (0, 0, 946684825720007, 946684825720001, 'page', 'snapshot-sends');
INSERT INTO pando.received (shard, sender, number, low, kind, id) VALUES (1, 0, 946684830720002, 946684825720003, 'page', 'log-sends-delivered');
INSERT INTO pando.received (shard, sender, number, low, kind, id) VALUES (1, 0, 946684830720006, 946684825720003, 'page', 'log-sends-delivered');
INSERT INTO pando.received (shard, sender, number, low, kind, id) VALUES (1, 0, 946684830720001, 946684825720003, 'page', 'log-sends-parked');
INSERT INTO pando.received (shard, sender, number, low, kind, id) VALUES (0, 1, 946684830720001, 946684830720001, 'page', 'log-sends');
INSERT INTO pando.shards (shard, token, run, tenure, address, uid, view, seq) VALUES (1, 6889091327710430667, 1, 4651045434572325737, 'n3:1', 992670960844808623, 2, 3);
INSERT INTO pando.shards (shard, token, run, tenure, address, uid, view, seq) VALUES (0, 740097750563940513, 1, 4651045434572325737, 'n1:1', 992670960845563866, 2, 3);
INSERT INTO pando.timers (kind, id, internal, name, shard, due, run, seq, method, data) VALUES ('pando.job', 'nightly', false, 'tick', 0, 946686600000000000, 1, 1, 'tick', '\x0a027b7d1a11120a33302030202a202a202a1a03555443');
INSERT INTO pando.timers (kind, id, internal, name, shard, due, run, seq, method, data) VALUES ('page', 'snapshot-timers', false, 'a', 1, 946687225720000000, 1, 2, 'add', '\x0a032261221a0708808097d9ec45');
INSERT INTO pando.timers (kind, id, internal, name, shard, due, run, seq, method, data) VALUES ('page', 'snapshot-timers', false, 'b', 1, 946687800000000000, 1, 3, 'add', '\x0a032262221a11120a35302030202a202a202a1a03555443');
INSERT INTO pando.timers (kind, id, internal, name, shard, due, run, seq, method, data) VALUES ('page', 'snapshot-timers', false, 'c', 1, 946688340000000000, 1, 4, 'add', '\x0a03226322');
INSERT INTO pando.timers (kind, id, internal, name, shard, due, run, seq, method, data) VALUES ('page', 'snapshot-timers', false, 'd', 1, 946688460000000000, 1, 5, 'add', '\x0a03226422');
INSERT INTO pando.timers (kind, id, internal, name, shard, due, run, seq, method, data) VALUES ('page', 'snapshot-task', true, 'task a', 0, 0, 1, 2, 'capitalize', '\x0a0322612221000e4b4fd54c230d2a1a4c414c535a55505745415749575541355934445a33414b575a49');
INSERT INTO pando.timers (kind, id, internal, name, shard, due, run, seq, method, data) VALUES ('draft', 'snapshot-draft', true, 'expiry', 0, 946686738220000000, 1, 3, '$expire', '\x2100d3d080ef4c230d');
INSERT INTO pando.timers (kind, id, internal, name, shard, due, run, seq, method, data) VALUES ('page', 'log-timers', false, 'a', 0, 946687230720000000, 1, 4, 'add', '\x0a032261221a0708808097d9ec45');
INSERT INTO pando.timers (kind, id, internal, name, shard, due, run, seq, method, data) VALUES ('page', 'log-timers', false, 'b', 0, 946687800000000000, 1, 5, 'add', '\x0a032262221a11120a35302030202a202a202a1a03555443');
INSERT INTO pando.timers (kind, id, internal, name, shard, due, run, seq, method, data) VALUES ('page', 'log-timers', false, 'c', 0, 946688340000000000, 1, 6, 'add', '\x0a03226322');
INSERT INTO pando.timers (kind, id, internal, name, shard, due, run, seq, method, data) VALUES ('page', 'log-timers', false, 'd', 0, 946688460000000000, 1, 7, 'add', '\x0a03226422');
INSERT INTO pando.timers (kind, id, internal, name, shard, due, run, seq, method, data) VALUES ('page', 'log-task', true, 'task a', 1, 0, 1, 8, 'capitalize', '\x0a032261222100005179d64c230d2a1a4a4542365a565653324d4c4b4b4133473757545135514f334e37');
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
