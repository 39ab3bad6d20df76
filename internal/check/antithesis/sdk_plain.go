//go:build !dstsim

package antithesis

import (
	"errors"
	"os"
)

func resetSDK() (**os.File, error) { return nil, errors.ErrUnsupported }
