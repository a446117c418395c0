// Shop uses a new table through Go's driver: go run . PORT
package main

import (
	"database/sql"
	"fmt"
	"log"
	"os"
	"time"

	_ "github.com/go-sql-driver/mysql"
)

func main() {
	const options = "parseTime=true&clientFoundRows=true"
	db, err := sql.Open("mysql", "root:p@tcp(127.0.0.1:"+os.Args[1]+")/test?"+options)
	check(err)
	var version string
	check(db.QueryRow("SELECT VERSION()").Scan(&version))
	fmt.Println(version)
	run(db, "CREATE TABLE go_shop (id BIGINT PRIMARY KEY AUTO_INCREMENT, name TEXT, at DATETIME(3))")

	transaction, err := db.Begin()
	check(err)
	opened := time.UnixMilli(1643709600125).UTC()
	inserted, err := transaction.Exec("INSERT INTO go_shop (name, at) VALUES (?, ?), (?, ?)",
		"north", opened, "south", nil)
	check(err)
	check(transaction.Commit())
	id, err := inserted.LastInsertId()
	check(err)
	fmt.Println("generated", id)
	fmt.Println("found", run(db, "UPDATE go_shop SET name = 'north' WHERE id = ?", id))

	rows, err := db.Query("SELECT name, at FROM go_shop WHERE id >= ? ORDER BY id", id)
	check(err)
	for rows.Next() {
		var name string
		var at sql.NullTime
		check(rows.Scan(&name, &at))
		fmt.Println(name, at.Valid, at.Time.Equal(opened))
	}
	check(rows.Err())
}

func run(db *sql.DB, text string, arguments ...any) int64 {
	result, err := db.Exec(text, arguments...)
	check(err)
	count, err := result.RowsAffected()
	check(err)
	return count
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
