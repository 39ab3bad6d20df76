module example.com/bank

go 1.22

require github.com/gomodule/redigo v1.9.2
