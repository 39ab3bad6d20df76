module github.com/dstkit/dst/benchmarks/testdata/diagnosis

go 1.26.0

require (
	github.com/DataDog/datadog-go/v5 v5.6.0
	github.com/VictoriaMetrics/fastcache v1.13.2
	github.com/asaskevich/EventBus v0.0.0-20200907212545-49d423059eef
	github.com/beevik/ntp v1.4.3
	github.com/cavaliergopher/grab/v3 v3.0.1
	github.com/dstkit/dst v0.0.0
	github.com/emersion/go-maildir v0.6.0
	github.com/emersion/go-smtp v0.21.3
	github.com/emersion/go-webdav v0.6.0
	github.com/fluent/fluent-logger-golang v1.9.0
	github.com/gammazero/workerpool v1.1.3
	github.com/go-resty/resty/v2 v2.16.5
	github.com/go-stomp/stomp/v3 v3.1.3
	github.com/gomodule/redigo v1.9.3
	github.com/gorilla/sessions v1.4.0
	github.com/gosnmp/gosnmp v1.38.0
	github.com/grandecola/bigqueue v0.2.0
	github.com/hashicorp/go-retryablehttp v0.7.7
	github.com/inbucket/inbucket/v3 v3.2.0
	github.com/jellydator/ttlcache/v3 v3.1.0
	github.com/jlaffaye/ftp v0.2.0
	github.com/johannesboyne/gofakes3 v1.0.0
	github.com/joho/godotenv v1.5.1
	github.com/knadh/smtppool/v2 v2.1.2
	github.com/leandro-lugaresi/hub v1.1.2
	github.com/looplab/fsm v1.0.2
	github.com/natefinch/atomic v1.0.1
	github.com/nsqio/go-diskqueue v1.1.0
	github.com/nsqio/go-nsq v1.1.0
	github.com/nsqio/nsq v1.3.0
	github.com/nxadm/tail v1.4.11
	github.com/patrickmn/go-cache v2.1.0+incompatible
	github.com/philippgille/chromem-go v0.7.0
	github.com/quickfixgo/quickfix v0.9.10
	github.com/radovskyb/watcher v1.0.7
	github.com/rosedblabs/wal v1.3.8
	github.com/segmentio/ksuid v1.0.4
	github.com/simonvetter/modbus v1.6.4
	github.com/sourcegraph/jsonrpc2 v0.2.0
	github.com/tidwall/redcon v1.6.4
	github.com/tus/tusd/v2 v2.6.0
	goftp.io/server/v2 v2.0.1
	gopkg.in/mcuadros/go-syslog.v2 v2.3.0
	gopkg.in/natefinch/lumberjack.v2 v2.2.1
)

require (
	github.com/blang/semver v3.5.1+incompatible // indirect
	github.com/bmizerany/perks v0.0.0-20141205001514-d9a9656a3a4b // indirect
	github.com/gammazero/deque v0.2.0 // indirect
	github.com/gorilla/securecookie v1.1.2 // indirect
	github.com/hashicorp/go-cleanhttp v0.5.2 // indirect
	github.com/julienschmidt/httprouter v1.3.0 // indirect
	github.com/valyala/bytebufferpool v1.0.0 // indirect
)

require (
	github.com/Microsoft/go-winio v0.5.0 // indirect
	github.com/aymerick/douceur v0.2.0 // indirect
	github.com/bmizerany/assert v0.0.0-20160611221934-b7ed37b82869 // indirect
	github.com/cention-sany/utf7 v0.0.0-20170124080048-26cad61bd60a // indirect
	github.com/cespare/xxhash/v2 v2.3.0 // indirect
	github.com/cjoudrey/gluahttp v0.0.0-20201111170219-25003d9adfa9 // indirect
	github.com/clipperhouse/displaywidth v0.11.0 // indirect
	github.com/clipperhouse/uax29/v2 v2.7.0 // indirect
	github.com/cosmotek/loguago v1.0.0 // indirect
	github.com/emersion/go-sasl v0.0.0-20200509203442-7bfe0ed36a21 // indirect
	github.com/fatih/color v1.19.0 // indirect
	github.com/fsnotify/fsnotify v1.6.0 // indirect
	github.com/goburrow/serial v0.1.0 // indirect
	github.com/goccy/go-json v0.11.2 // indirect
	github.com/gogs/chardet v0.0.0-20211120154057-b7413eaefb8f // indirect
	github.com/golang-jwt/jwt/v5 v5.3.1
	github.com/golang/snappy v1.0.0 // indirect
	github.com/gorilla/css v1.0.1 // indirect
	github.com/gorilla/mux v1.8.1 // indirect
	github.com/gorilla/websocket v1.5.3 // indirect
	github.com/grandecola/mmap v0.2.0 // indirect
	github.com/hashicorp/errwrap v1.0.0 // indirect
	github.com/hashicorp/go-multierror v1.1.1 // indirect
	github.com/inbucket/gopher-json v0.2.0 // indirect
	github.com/inbucket/html2text v1.0.0 // indirect
	github.com/jhillyerd/enmime/v2 v2.5.0 // indirect
	github.com/kelseyhightower/envconfig v1.4.0 // indirect
	github.com/kr/pretty v0.3.1 // indirect
	github.com/mattn/go-colorable v0.1.16 // indirect
	github.com/mattn/go-isatty v0.0.24 // indirect
	github.com/mattn/go-runewidth v0.0.31 // indirect
	github.com/microcosm-cc/bluemonday v1.0.27 // indirect
	github.com/mitchellh/mapstructure v1.5.0 // indirect
	github.com/olekukonko/cat v0.0.0-20250911104152-50322a0618f6 // indirect
	github.com/olekukonko/errors v1.3.0 // indirect
	github.com/olekukonko/ll v0.1.9 // indirect
	github.com/olekukonko/tablewriter v1.1.5 // indirect
	github.com/philhofer/fwd v1.2.0 // indirect
	github.com/pires/go-proxyproto v0.7.0 // indirect
	github.com/pkg/errors v0.9.1 // indirect
	github.com/quagmt/udecimal v1.8.0 // indirect
	github.com/rs/zerolog v1.35.1 // indirect
	github.com/ryszard/goskiplist v0.0.0-20150312221310-2dfbae5fcf46 // indirect
	github.com/shopspring/decimal v1.4.0 // indirect
	github.com/spf13/afero v1.2.1 // indirect
	github.com/ssor/bom v0.0.0-20170718123548-6386211fdfcf // indirect
	github.com/tidwall/btree v1.1.0 // indirect
	github.com/tidwall/match v1.1.1 // indirect
	github.com/tinylib/msgp v1.6.5 // indirect
	github.com/yuin/gluamapper v0.0.0-20150323120927-d836955830e7 // indirect
	github.com/yuin/gopher-lua v1.1.2 // indirect
	go.shabbyrobe.org/gocovmerge v0.0.0-20230507111327-fa4f82cfbf4d // indirect
	golang.org/x/exp v0.0.0-20230626212559-97b1e661b5df // indirect
	golang.org/x/net v0.65.0 // indirect
	golang.org/x/sync v0.25.0 // indirect
	golang.org/x/sys v0.51.0 // indirect
	golang.org/x/text v0.45.0 // indirect
	golang.org/x/tools v0.54.0 // indirect
	gopkg.in/tomb.v1 v1.0.0-20141024135613-dd632973f1e7 // indirect
)

replace github.com/dstkit/dst => ../../..
