package event

import (
	"errors"
	"fmt"
	"testing"
)

func TestDeclaration(t *testing.T) {
	for function, want := range map[string]string{
		"example.com/m/shop.Begin":                       "shop.Begin",
		"example.com/m/shop.(*DB).Get.func2.1":           "shop.(*DB).Get",
		"example.com/m/shop.serve.gowrap1":               "shop.serve",
		"example.com/m/shop.serve.deferwrap1":            "shop.serve",
		"example.com/m/shop.scan-range1.func1":           "shop.scan",
		"example.com/m/shop.Run.func1.Run.func1.3.func5": "shop.Run",
		"example.com/m/shop.Run.func1.(*DB).Get.func2":   "shop.(*DB).Get",
		"example.com/m/shop.Run.serve.1":                 "shop.serve",
		"example.com/m/shop.(*Pool[...]).Get.func1":      "shop.(*Pool[...]).Get",
		"example.com/m/shop.Map[...].func1":              "shop.Map[...]",
		"example.com/m/v2.sha256Of":                      "m.sha256Of",
		"example.com/m/s3.func1st":                       "s3.func1st",
	} {
		if got := (Frame{Function: function}).Declaration(); got != want {
			t.Errorf("%s: got %q, want %q", function, got, want)
		}
	}
}

type lostWrite struct{ error }

func (lostWrite) Guarantee() string { return "durability" }

func TestViolationNamesItsFailure(t *testing.T) {
	err := fmt.Errorf("node a: %w", lostWrite{errors.New("k1 is lost\nb is right so far")})
	f := Failure{Text: "at last: " + err.Error()}.Reporting("at last: %v", 7, err)
	if f.Name != "at last: %v: durability" || f.Text != "at last: node a: k1 is lost" {
		t.Errorf("got the name %q and the text %q", f.Name, f.Text)
	}
	if f := (Failure{}).Reporting("", errors.New("k1 is lost"), nil); f.Name != "" {
		t.Errorf("an ordinary error has the name %q", f.Name)
	}
}
