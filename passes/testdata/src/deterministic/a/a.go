//dst:deterministic
package a

//dst:deterministic
func Function() {}

// Type has a comment too.
//
//dst:deterministic
type Type struct{}

type (
	//dst:deterministic
	Grouped struct{}
)

//dst:deterministic // want `marks nothing here`

func Detached() {
	//dst:deterministic // want `marks nothing here`
	f := func() {}
	f()
}

//dst:deterministic // want `marks nothing here`
var Variable int
