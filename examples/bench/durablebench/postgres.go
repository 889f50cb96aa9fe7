//go:build linux

package main

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"syscall"

	"github.com/jackc/pgx/v5/pgconn"
)

// postgres is a primary that waits for the disk of one of two standbys. Callers share 64 connections.
type postgres chan *pgconn.PgConn

var statements = map[string]string{
	"insert": "INSERT INTO records VALUES ($1, 1, $2)",
	"update": "UPDATE records SET writes = writes + 1, state = $2 WHERE id = $1 RETURNING writes",
	"select": "SELECT state FROM records WHERE id = $1",
}

func startPostgres(ctx context.Context, s *system) (client, error) {
	addresses := s.takeAddresses(3)
	err := launchPostgres(s, addresses, "--enable_seqscan=off", "--wal_retrieve_retry_interval=100", "--synchronous_standby_names=ANY 1 (*)",
		"--primary_conninfo=user=bench host=127.0.0.1 port="+portOf(addresses[0]))
	if err != nil {
		return nil, err
	}
	pool := make(postgres, 64)
	for range cap(pool) {
		var conn *pgconn.PgConn
		err := s.await(ctx, func() (err error) {
			conn, err = pgconn.Connect(ctx, postgresURL(addresses[0]))
			return err
		})
		if err == nil {
			err = conn.Exec(ctx, "CREATE TABLE IF NOT EXISTS records (id text PRIMARY KEY, writes bigint, state bytea) WITH (fillfactor = 80)").Close()
		}
		for name, sql := range statements {
			if err == nil {
				_, err = conn.Prepare(ctx, name, sql, nil)
			}
		}
		if err != nil {
			return nil, err
		}
		pool <- conn
	}
	return pool, nil
}

func postgresURL(address string) string {
	return "postgres://bench@" + address + "/postgres?sslmode=disable"
}

// launchPostgres starts a primary at the first address, and a standby at each other.
func launchPostgres(s *system, addresses []string, settings ...string) error {
	s.killBy = syscall.SIGQUIT // which stops its children too
	if os.Getuid() == 0 {      // PostgreSQL refuses to run as root
		const nobody = 65534
		s.user = &syscall.Credential{Uid: nobody, Gid: nobody}
		if err := os.Chown(s.dir, nobody, nobody); err != nil {
			return err
		}
	}
	steps := [][]string{{"initdb", "--no-sync", "--no-locale", "-E", "UTF8", "-A", "trust", "-U", "bench", s.dataDir(0)}}
	for i := 1; i < len(addresses); i++ {
		steps = append(steps, []string{"cp", "-a", s.dataDir(0), s.dataDir(i)}, []string{"touch", filepath.Join(s.dataDir(i), "standby.signal")})
	}
	for _, step := range steps {
		if out, err := s.command(step[0], step[1:]...).CombinedOutput(); err != nil {
			return fmt.Errorf("%s: %w %s", step[0], err, out)
		}
	}
	for i, address := range addresses {
		args := []string{"-D", s.dataDir(i), "-h", "127.0.0.1", "-p", portOf(address), "-k", "", "--shared_buffers=512MB"}
		if err := s.launch("postgres", append(args, settings...)...); err != nil {
			return err
		}
	}
	return nil
}

// query returns the first value of the result, nil if there is none.
func (p postgres) query(statement string, args ...[]byte) ([]byte, error) {
	conn := <-p
	defer func() { p <- conn }()
	binary := []int16{1}
	r := conn.ExecPrepared(context.Background(), statement, args, binary, binary).Read()
	if len(r.Rows) == 0 {
		return nil, r.Err
	}
	return r.Rows[0][0], r.Err
}

func (p postgres) write(_ context.Context, _ int, id string, state []byte) error {
	writes, err := p.query("update", []byte(id), state)
	if err == nil && writes == nil {
		_, err = p.query("insert", []byte(id), state)
	}
	return err
}

func (p postgres) read(_ context.Context, _ int, id string) ([]byte, error) {
	return p.query("select", []byte(id))
}

func (p postgres) close() {
	for range len(p) {
		_ = (<-p).Close(context.Background())
	}
}
