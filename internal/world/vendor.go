//go:build dstvendor

package world

// No build sets this tag. The imports make go mod vendor copy all packages that a swap may need.
import (
	_ "github.com/dstkit/dst/simfs/filepath"
	_ "github.com/dstkit/dst/simfs/ioutil"
	_ "github.com/dstkit/dst/simrand"
	_ "github.com/dstkit/dst/simrand/crypto"
	_ "github.com/dstkit/dst/simrand/v2"
	_ "github.com/dstkit/dst/simtime"
)
