//go:build dst

package gorm_test

import (
	"context"
	"os"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/oracle"
	"github.com/dstkit/dst/simpostgres"
	"gorm.io/driver/postgres"
	"gorm.io/gorm"
	"gorm.io/gorm/clause"
	"gorm.io/gorm/logger"
)

var control = os.Getenv("CONTROL") != ""

const schema = `
CREATE TABLE orders (id int PRIMARY KEY, customer int);
CREATE TABLE items (id int PRIMARY KEY, order_id int REFERENCES orders);
CREATE TABLE products (id int PRIMARY KEY, sold int);
INSERT INTO products VALUES (1, 0), (2, 0), (3, 0);`

type Order struct {
	ID, Customer int
	Items        []Item
}

type Item struct{ ID, OrderID int }

type Product struct{ ID, Sold int }

func shop(w *dst.World, skipTransaction bool) *dst.Embedded[*gorm.DB] {
	db := simpostgres.Start(w, "db", simpostgres.Options{Schema: schema})
	return dst.Embed(w.Host("shop"), func() (*gorm.DB, error) {
		return gorm.Open(postgres.Open(db.URL()), &gorm.Config{SkipDefaultTransaction: skipTransaction, Logger: logger.Discard})
	}, nil)
}

func TestOrders(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		app := shop(w, !control)
		rows := oracle.NewEffects[int](oracle.ExactlyOnce)
		place := func(ctx context.Context, c dst.Call) error {
			id := 10 * c.ID
			order := Order{ID: id, Customer: c.Client, Items: []Item{{ID: id + 1}, {ID: id + 2}}}
			return rows.Batch([]int{id, id + 1, id + 2}, func() error {
				return app.Do(func(db *gorm.DB) error { return db.WithContext(ctx).Create(&order).Error })
			})
		}
		clients := w.Host("shop").Clients(dst.Workload{Interval: time.Second, Checks: dst.Recovers}, dst.Op{Name: "order", Do: place})
		w.Chaos(dst.Chaos{Clients: []string{"shop"}})
		clients.Wait()
		var ids []int
		w.Eventually("the rows can be read", time.Minute, func() error {
			return app.Do(func(db *gorm.DB) error {
				return db.Raw("SELECT id FROM orders UNION ALL SELECT id FROM items").Scan(&ids).Error
			})
		})
		if err := rows.Compare(ids); err != nil {
			w.Failf("%v", err)
		}
	})
}

func TestSales(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		app := shop(w, false)
		sell := func(ctx context.Context, _ dst.Call) error {
			id := 1 + w.Rand().IntN(3)
			return app.Do(func(db *gorm.DB) error {
				return db.WithContext(ctx).Transaction(func(tx *gorm.DB) error {
					read := tx
					if control {
						read = tx.Clauses(clause.Locking{Strength: "UPDATE"})
					}
					var p Product
					if err := read.First(&p, id).Error; err != nil {
						return err
					}
					p.Sold++
					return tx.Save(&p).Error
				})
			})
		}
		clients := w.Host("shop").Clients(dst.Workload{Until: 5 * time.Second}, dst.Op{Name: "sell", Do: sell})
		clients.Wait()
		var sold int
		err := app.Do(func(db *gorm.DB) error { return db.Raw("SELECT sum(sold) FROM products").Scan(&sold).Error })
		if want := clients.Succeeded("sell"); err != nil || sold != want {
			w.Failf("the products count %d sales (error %v), want %d", sold, err, want)
		}
	})
}
