package page

import (
	"context"
	"encoding/json"
	"fmt"
	"html"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/report"
)

// harness evaluates expressions once the page is ready, and outputs their values and any errors.
const harness = `<script>
const all = selector => [...document.querySelectorAll(selector)];
const text = selector => all(selector).map(e => e.textContent.replace(/\s+/g, ' ').trim()).join('|');
const rows = () => text('[data-event]');
const press = key => document.dispatchEvent(new KeyboardEvent('keydown', {key}));
const search = s => { all('input')[0].value = s; all('input')[0].dispatchEvent(new Event('input')); };
const results = [];
const output = document.head.appendChild(document.createElement('output'));
const finish = () => { output.textContent = JSON.stringify(results); };
onerror = message => { results.push(message); finish(); };
new MutationObserver(() => {
	for (const step of [%s]) results.push(String(step()));
	finish();
}).observe(document.documentElement, {attributeFilter: ['data-ready']});
</script>`

// A step is a JavaScript expression and its expected value.
type step struct{ script, want string }

func chromium(t *testing.T) string {
	t.Helper()
	if testing.Short() {
		t.Skip("starts a browser")
	}
	for _, name := range []string{"chromium", "chromium-browser", "google-chrome", "chrome"} {
		if path, err := exec.LookPath(name); err == nil {
			return path
		}
	}
	t.Skip("Chromium is not on PATH")
	return ""
}

// browse opens a page in Chromium and checks the steps in order.
func browse(t *testing.T, page string, steps []step) {
	t.Helper()
	var scripts strings.Builder
	for _, s := range steps {
		fmt.Fprintf(&scripts, "() => (%s),", s.script)
	}
	path := filepath.Join(t.TempDir(), "page.html")
	if err := os.WriteFile(path, fmt.Appendf([]byte(page), harness, &scripts), 0o600); err != nil {
		t.Fatal(err)
	}
	args := []string{
		"--headless", "--disable-gpu", "--no-first-run", "--disable-background-networking", "--disable-component-update",
		"--host-resolver-rules=MAP * ~NOTFOUND", "--user-data-dir=" + t.TempDir(), "--window-size=1400,900",
		"--virtual-time-budget=20000", "--dump-dom", "file://" + path + "#theme=light",
	}
	if os.Geteuid() == 0 {
		args = append(args, "--no-sandbox") // required for root
	}
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	out, err := exec.CommandContext(ctx, chromium(t), args...).Output()
	if err != nil {
		t.Fatalf("Chromium failed: %v", err)
	}
	_, output, _ := strings.Cut(string(out), "<output>")
	var got []string
	if err := json.NewDecoder(strings.NewReader(html.UnescapeString(output))).Decode(&got); err != nil || len(got) != len(steps) {
		t.Fatalf("got %q (%v), want %d results", got, err, len(steps))
	}
	for i, s := range steps {
		if got[i] != s.want {
			t.Errorf("%s\n got %s\nwant %s", s.script, got[i], s.want)
		}
	}
}

func TestPageInBrowser(t *testing.T) {
	const (
		request = "1.000000 a → b POST /charge"
		file    = "1.200000 b create ledger b.go:3"
		unknown = "1.300000 b teleports no route"
		rest    = "|2.000000 b → a 200 OK (order-1) not delivered|3.000000 failure order-1 was charged twice"
	)
	browse(t, render(t, retry()), []step{
		{`text('header > p, h1')`, "TestX, seed 7 · 2 of 20 seeds failed this check: 7, 18446744073709551615|order-1 was charged twice|order-1 went twice.|It fails because a response was lost."},
		{`text('.evidence')`, "required: the test passes without it 1 event a response was lost a retried|observed 1 event b created a file"},
		{`text('header pre')`, "pay.Charge x/pay/b.go:9|order-9 was charged twice"},
		{`text('header dd')`, "b → a 200 OK: not delivered show|b → a 200 OK: delivered"},
		{`text('.command')`, "dst test -c|dst test -a|dst test -b"},
		{`text('header').match(/incomplete|too many events|at 3s of the minimized|inevitable|\b77/g)`, "too many events,incomplete,at 3s of the minimized,inevitable"},
		{`text('#subject').includes('partly minimized')`, "true"},
		{`rows()`, request + rest},
		{`text('#rows mark')`, "order-1|order-1"},
		{`all('#lanes .dropped').length`, "1"},
		{`press('j'), text('#details').match(/amount=12|dst debug \S+/g)`, "amount=12,dst debug -dst.stop=1000000000ns"},
		{`all('.evidence .link')[1].click(), text('.selected')`, file},
		{`press('a'), press('k'), text('.selected')`, "1.000000 a → b segment of POST /charge"},
		{`press('j'), press('k'), text('.selected time')`, "1.000000"},
		{`press('f'), text('.selected')`, unknown},
		{`press('Escape'), all('#details')[0].hidden`, "true"},
		{`press('2'), rows()`, request + "|" + unknown + rest},
		{`press('3'), rows()`, request + "|" + file + "|" + unknown + rest},
		{`search('AMOUNT'), rows()`, request},
		{`search('absent'), press('j'), text('#count')`, "0 found"},
		{`press('1'), dispatchEvent(new Event('beforeprint')), rows()`, request + rest},
		{`press('-'), all('[data-event]')[0].offsetHeight`, "26"},
		{`press('d'), getComputedStyle(document.body).colorScheme`, "dark"},
	})
}

func TestDeparturesInBrowser(t *testing.T) {
	r := retry()
	d := r.Diagnosis
	stack := d.Failure.Stack
	d.Evidence[0].Topic = report.Race
	d.Evidence[0].Stacks = []report.Stack{{Title: markup, Frames: stack}}
	for _, host := range []string{"a", "b", "c", "d", markup} {
		e := &event.Event{Kind: event.File, Op: event.Remove, At: 3e9, Host: host, File: markup + strings.Repeat("/x", 99), Stack: stack}
		d.Run.Events = append(d.Run.Events, e)
		d.Departures = append(d.Departures, report.DepartureOf(e))
	}
	browse(t, render(t, r), []step{
		{`all('img').length`, "0"},
		{`text('.evidence pre')`, markup + " pay.Charge x/pay/b.go:9"},
		{`text('.departures b')`, "a|b|c|d|" + markup},
		{`new Set(all('.departures > div').map(e => e.offsetTop)).size`, "1"},
		{`document.documentElement.scrollWidth <= innerWidth`, "true"},
		{`all('.departures .link')[2].click(), text('.selected b')`, "c"},
	})
}

func TestHostileTextInBrowser(t *testing.T) {
	const want = markup + `\u001b\u202e` + "\ufffd"
	browse(t, render(t, hostile()), []step{
		{`press('j'), all('img').length`, "0"},
		{`text('h1').startsWith(text('.fact li').slice(0, -1))`, "true"},
		{`text('.fact li')`, want},
		{`text('.evidence p')`, want},
		{`text('.selected span')`, want},
		{`text('#hosts span')`, want + "|__proto__"},
	})
}

func TestNoDiagnosisInBrowser(t *testing.T) {
	r := retry()
	r.Diagnosis = nil
	browse(t, render(t, r), []step{
		{`text('h1, header h2')`, "order-9 was charged twice|Failure at 77s|Rerun"},
		{`all('main')[0].hidden`, "true"},
	})
}

func TestHostsOfFactsHaveLanes(t *testing.T) {
	stuck := &event.Event{Kind: event.Wait, Host: "f"}
	run := &event.Run{Hosts: strings.Fields("a b c d e f g"), Events: []*event.Event{{Kind: event.Boot, Host: "a"}, {Kind: event.Check}}}
	seen := &report.Account{Facts: []report.Fact{{Text: "f is stuck.", Linked: true, Events: []*event.Event{stuck}}}, Run: run, Timeline: run.Events}
	browse(t, render(t, &report.Report{Failures: []event.Failure{{Message: "no reply"}}, Seen: seen}), []step{
		{`text('h1, .gist')`, "no reply|f is stuck."},
		{`text('#hosts span')`, "a|f"},
	})
}

func TestLargeRunInBrowser(t *testing.T) {
	const messages = 100_000
	run := new(event.Run)
	for i := range messages {
		at := time.Duration(i) * time.Millisecond
		run.Events = append(run.Events, &event.Event{
			Kind: event.Message, At: at, End: at + 5e6, Host: fmt.Sprint("n", i%50), To: fmt.Sprint("n", (i+7)%50),
			Text: fmt.Sprint("entry ", i), Fate: event.Delivered,
		})
	}
	page := render(t, &report.Report{Failures: make([]event.Failure, 1), Seen: &report.Account{Run: run}})
	if len(page) > 20*messages {
		t.Errorf("the page has %d bytes, want at most 20 for each message", len(page))
	}
	browse(t, page, []step{
		{`press('3'), text('[aria-pressed=true]')`, "Messages and files 100000"},
		{`all('[data-event]').length < 200`, "true"},
		// A message arrives above the row of an event at the same instant, which may be its response.
		{`all('#lanes > [d*=L]')[0].getBoundingClientRect().bottom < all('[data-event]')[5].getBoundingClientRect().top + 10`, "true"},
		{`search('entry 99999'), rows()`, "99.999000 n49 → n6 entry 99999"},
	})
}
