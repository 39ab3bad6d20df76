module recall/go-redis-setinfo

go 1.26.0

require (
	github.com/dstkit/dst v0.0.0
	github.com/redis/go-redis/v9 v9.7.1
	github.com/tidwall/redcon v1.6.4
)

replace github.com/dstkit/dst => ../../../..
