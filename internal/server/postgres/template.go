package postgres

// CopyDatabase creates a database with the content of another, which must have no sessions. Unlike
// CREATE DATABASE alone, it also copies the settings of ALTER DATABASE, such as search_path.
func (c Session) CopyDatabase(from, name, owner string) error {
	if _, err := c.Query("CREATE DATABASE " + Identifier(name) + " OWNER " + Identifier(owner) + " TEMPLATE " + Identifier(from)); err != nil {
		return err
	}
	_, err := c.Query("INSERT INTO pg_db_role_setting SELECT new.oid, setrole, setconfig FROM pg_db_role_setting, pg_database old, pg_database new" +
		" WHERE setdatabase = old.oid AND old.datname = " + Literal(from) + " AND new.datname = " + Literal(name))
	return err
}
