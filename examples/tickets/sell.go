package main

import "database/sql"

const insertOrder = "INSERT INTO orders (event_id, email) VALUES ($1, $2) RETURNING id"

func sellNaively(db *sql.DB, event, email string) (id int, err error) {
	var seats int
	if err := db.QueryRow("SELECT seats FROM events WHERE id = $1 AND seats > 0", event).Scan(&seats); err != nil {
		return 0, err
	}
	if _, err := db.Exec("UPDATE events SET seats = $2 WHERE id = $1", event, seats-1); err != nil {
		return 0, err
	}
	err = db.QueryRow(insertOrder, event, email).Scan(&id)
	return id, err
}

func sellAtomically(db *sql.DB, event, email string) (id int, err error) {
	tx, err := db.Begin()
	if err != nil {
		return 0, err
	}
	defer tx.Rollback() //nolint:errcheck // it fails after Commit
	const takeSeat = "UPDATE events SET seats = seats - 1 WHERE id = $1 AND seats > 0 RETURNING seats"
	if err := tx.QueryRow(takeSeat, event).Scan(new(int)); err != nil {
		return 0, err
	}
	if err := tx.QueryRow(insertOrder, event, email).Scan(&id); err != nil {
		return 0, err
	}
	return id, tx.Commit()
}
