package pgstore

import (
	_ "embed"
	"fmt"
	"regexp"
	"strings"
)

// migrationSQL leads from version 1 of the schema to version 2. A migration must be able to run while
// nodes serve, so it only adds objects, in statements that neither scan nor rewrite a table:
//
//	CREATE TABLE IF NOT EXISTS pando.t ...;
//	CREATE INDEX IF NOT EXISTS i ON pando.t ...;           -- only on a table of this migration
//	ALTER TABLE pando.t ADD COLUMN IF NOT EXISTS c ...;    -- one column, nullable or with a constant default
//
//go:embed migration.sql
var migrationSQL string

var migration = parseMigration(migrationSQL)

// step is one statement of a migration. The catalog shows whether it has been applied, because a record
// in the table migrations would lock out the previous release.
type step struct {
	sql      string
	relation string // the table or index that it creates or alters
	column   string // that it adds, if any
	isTable  bool   // it creates a table
}

var stepPattern = regexp.MustCompile(`^(?:--.*\n)*(?:CREATE TABLE IF NOT EXISTS pando\.(\w+)|CREATE (?:UNIQUE )?INDEX IF NOT EXISTS (\w+)|` +
	`ALTER TABLE pando\.(\w+) ADD COLUMN IF NOT EXISTS (\w+)) `)

// parseMigration splits sql at the semicolons that end lines.
func parseMigration(sql string) (steps []step) {
	for statement := range strings.SplitSeq(strings.TrimSuffix(strings.TrimSpace(sql), ";"), ";\n") {
		statement = strings.TrimSpace(statement)
		m := stepPattern.FindStringSubmatch(statement)
		if m == nil {
			panic("pgstore: unsupported statement in a migration: " + statement)
		}
		steps = append(steps, step{sql: statement, relation: m[1] + m[2] + m[3], column: m[4], isTable: m[1] != ""})
	}
	return steps
}

// statements returns the step's statement, followed by the grants that it needs.
func (s step) statements() []string {
	if s.isTable {
		return []string{s.sql, copyGrants(s.relation, "SELECT,INSERT,UPDATE,DELETE")}
	}
	return []string{s.sql}
}

// copyGrants returns a statement that gives each role those of the privileges on a table that it has on
// the table cluster. Nodes and backups then keep working, whichever role migrates the schema. Read-only
// roles get them only by name, and only while the table is empty, so that a secret stays revoked.
func copyGrants(table, privileges string) string {
	return fmt.Sprintf(`DO $$ DECLARE g record; BEGIN
    FOR g IN SELECT a.* FROM pg_class c, aclexplode(coalesce(c.relacl, acldefault('r', c.relowner))) a
        WHERE c.oid = 'pando.cluster'::regclass AND a.privilege_type = ANY ('{%[1]s}')
            AND (has_table_privilege(a.grantee, c.oid, 'UPDATE') OR a.grantee <> 0 AND NOT EXISTS (SELECT FROM pando.%[2]s))
    LOOP
        EXECUTE format('GRANT %%s ON pando.%[2]s TO %%s', g.privilege_type, CASE g.grantee WHEN 0 THEN 'PUBLIC' ELSE g.grantee::regrole::text END);
    END LOOP;
END $$`, privileges, table)
}

// stepLockTimeout bounds how long a step waits for a table, because commits queue up behind it.
const stepLockTimeout = "200ms"

// script returns statements that bring a missing or older schema up to date, without finalizing it.
func script(schema string) string {
	statements := []string{
		"-- Creates or migrates the schema of Pando's typed entities. It is safe while nodes serve.\n" +
			"-- Run it again if it reports a lock timeout.\nSET lock_timeout = '" + stepLockTimeout + "'",
		fmt.Sprintf("DO $$ BEGIN IF to_regnamespace('%q') IS NULL THEN %s; END IF; END $$", schema, createSchema(schema)),
		"DO $$ BEGIN IF to_regclass('pando.migrations') IS NULL THEN\n\n" + version1 + sinkTable + "\nEND IF; END $$",
	}
	for _, s := range migration {
		statements = append(statements, s.statements()...)
	}
	statements = append(statements, "-- Nodes record the new version themselves.\n"+copyGrants("migrations", "INSERT"), "RESET lock_timeout")
	return qualify(strings.Join(statements, ";\n\n")+";\n", schema)
}
