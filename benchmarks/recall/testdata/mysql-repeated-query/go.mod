module recall/mysql-repeated-query

go 1.26.0

require (
	github.com/dstkit/dst v0.0.0
	github.com/go-sql-driver/mysql v1.3.0
)

replace github.com/dstkit/dst => ../../../..
