package postgres

// Options are those options of simpostgres that only dst itself sets.
type Options struct {
	// Template, if not empty, names a template database that is a copy of the one with the schema.
	// The database "postgres" then gets the schema too.
	Template string
}
