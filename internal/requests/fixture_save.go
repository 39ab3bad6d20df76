//go:build dstfixtures

package requests

import (
	"encoding/json"
	"maps"
	"os"
	"slices"

	"github.com/dstkit/dst/internal/requests/wire"
)

func init() { saveFixture = (*Hunt).save }

// save writes the fixture of a hunt beside its list.
func (h *Hunt) save() error {
	f := Fixture{Outcomes: []*wire.Outcome{nil}, Headers: h.surveyed.Headers, JobTables: h.surveyed.JobTables}
	index := func(o *wire.Outcome) int {
		if !slices.Contains(f.Outcomes, o) {
			f.Outcomes = append(f.Outcomes, o)
		}
		return slices.Index(f.Outcomes, o)
	}
	for _, r := range h.Requests {
		f.Requests = append(f.Requests, FixtureRequest{r.Title, index(r.Clean)})
	}
	for _, o := range h.surveyed.Repeated {
		f.Repeated = append(f.Repeated, index(o))
	}
	for _, finding := range h.Findings {
		for _, s := range finding[1:] { // the first repeats one of them
			t := FixtureTrial{Trial: s.Trial, Outcome: index(s.Outcome), Retry: index(s.Retry)}
			t.Varying = slices.Collect(maps.Keys(s.mask.Varying()))
			for i, order := range s.serial {
				t.Serial[i] = [2]int{index(order.First), index(order.Both)}
			}
			if s.profiles == nil {
				t.Kind = s.Kind
			} else {
				t.Clean = index(s.profiles[0].clean)
			}
			f.Trials = append(f.Trials, t)
		}
	}
	data, err := json.Marshal(f)
	if err != nil {
		return err
	}
	return os.WriteFile(h.file.Path+".json", data, 0o600)
}
