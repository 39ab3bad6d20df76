package main

import (
	"path"
	"regexp"

	"github.com/dstkit/dst/benchmarks/internal/lab"
)

// A failure is a case of the benchmark: a test that Chaos makes fail, two unrelated edits and a fix.
// The third edit, which renames functions, is the same for all cases.
type failure struct {
	lab.Subject
	name   string
	setup  edit // makes the test fail when it finds the bug
	added  edit // adds a request or a file operation to the workload
	timing edit

	// The fix is an edit, a patch of a dependency, or else the fixed version of a recall case.
	fix   edit
	patch string // a file in the test's directory, as docs/findings/README.md describes it
}

func loadFailures() ([]failure, error) {
	recalled, err := fromRecall()
	return append(append(fromExamples(), recalled...), fromFindings()...), err
}

func subject(dir, pkg, test, failure string) lab.Subject {
	return lab.Subject{Dir: dir, Package: pkg, Test: test, Failure: regexp.MustCompile(failure)}
}

func fromExamples() []failure {
	const (
		durable   = "simtest/kv/durable_test.go"
		save      = "cmd/kv/save.go"
		charge    = "charge_test.go"
		partition = "partition_sim_test.go"
		trial     = "trial_sim_test.go"
	)
	walstore := func(bug string) failure {
		return failure{
			name:    "walstore-" + bug,
			Subject: subject("examples/walstore", ".", "TestSeeds/"+bug+"/Ordered", "violation: "),
			setup:   edit{remove("sim_test.go", `opts = append(opts, dst.ExpectFailure("violation: "))`)},
			added: edit{
				importOS(trial),
				before(trial, "n, err := store.Open(", `os.WriteFile("/tmp/store.pid", []byte("1"), 0o644)`),
				before(trial, "seq, err := c.Put(", "c.Get(ctx, key)"),
			},
			timing: edit{{trial, "rng.IntN(1000)) * time.Millisecond", "rng.IntN(1000)) * 800 * time.Microsecond"}},
			fix:    edit{{"sim_test.go", "newTrial(w, bug, model)", "newTrial(w, wal.NoBug, model)"}},
		}
	}
	return []failure{{
		name:    "tutorial",
		Subject: subject("benchmarks/lasting/testdata/tutorial", "./simtest/kv", "TestDurable", "the write is there"),
		added:   edit{before(durable, `_, err := request(ctx, "PUT"`, `request(ctx, "GET", "settings", "")`)},
		timing:  edit{{durable, "dst.Workload{", "dst.Workload{Interval: 130 * time.Millisecond, "}},
		fix: edit{{save, `import "os"`, `import ("errors"; "os")`}, {save, "return os.WriteFile(name, value, 0o644)", `
			f, err := os.CreateTemp(dir, ".tmp")
			if err != nil {
				return err
			}
			defer os.Remove(f.Name())
			_, err = f.Write(value)
			if err := errors.Join(err, f.Sync(), f.Close()); err != nil {
				return err
			}
			if err := os.Rename(f.Name(), name); err != nil {
				return err
			}
			d, err := os.Open(dir)
			if err != nil {
				return err
			}
			return errors.Join(d.Sync(), d.Close())`}},
	}, {
		name:    "doublecharge",
		Subject: subject("examples/testdata/doublecharge", ".", "TestChargedOnce", "was charged twice"),
		added:   edit{before(charge, "for {", `if resp, err := client.Get("http://payments/health"); err == nil { resp.Body.Close() }`)},
		timing:  edit{{charge, "Sleep(200 *", "Sleep(170 *"}, {charge, "Sleep(100 *", "Sleep(130 *"}},
		fix: edit{
			before(charge, "http.HandleFunc(", "var seen sync.Map"),
			before(charge, "if _, again :=", `if _, ok := seen.LoadOrStore(order, true); ok { fmt.Fprintln(rw, "charged", order); return }`),
		},
	}, {
		name:    "udpservice",
		Subject: subject("examples/udpservice", ".", "TestPartitions/naive", "lost write"),
		setup:   edit{remove(partition, `, dst.ExpectFailure("lost write")`)},
		added:   edit{before(partition, "if _, err := c.Put(", `c.Get(ctx, "a:7000", "y")`)},
		timing:  edit{{partition, "5 * time.Second) // virtual time", "5300 * time.Millisecond)"}},
		fix: edit{
			{partition, "naive.Run(ctx, naive.Config", "reliable.Run(ctx, reliable.Config"},
			remove(partition, `"subject/naive"`),
		},
	}, walstore("no-sync"), walstore("dir-not-synced"), {
		name:    "shop-no-outbox",
		Subject: subject("examples/shop", ".", "TestPlanted/no-outbox", "unpaid orders"),
		setup:   edit{remove("planted_test.go", ", dst.ExpectFailure(c.failure)")},
		added:   edit{before("shop_test.go", "if status, err := call(ctx, http.MethodPut", "call(ctx, http.MethodGet, c.ID)")},
		timing:  edit{{"shop_test.go", "Interval: time.Second", "Interval: 900 * time.Millisecond"}},
		fix:     edit{remove("cmd/api/main.go", " || bug.NoOutbox.Planted()")},
	}}
}

func fromRecall() (failures []failure, err error) {
	const file = "workload_test.go"
	add := func(anchor, statement string) edit { return edit{before(file, anchor, statement)} }
	retime := func(from, to string) edit { return edit{{file, from, to}} }
	for _, f := range []failure{{
		name:   "fasthttp-reset-body",
		added:  add("status, body, err :=", `client.Get(nil, "http://server/health")`),
		timing: retime("Sleep(250 *", "Sleep(210 *"),
	}, {
		name:   "fluent-tls-redial",
		added:  add("if err := logger.Post(", `logger.Post("metrics", map[string]string{"load": "1"})`),
		timing: retime("Sleep(250 *", "Sleep(290 *"),
	}, {
		name:   "go-redis-setinfo",
		added:  add("succeeded.Store(true)", `client.Do(context.Background(), "CLIENT", "UNPAUSE")`),
		timing: retime("Sleep(100 *", "Sleep(130 *"),
	}, {
		name:   "goleveldb-manifest",
		added:  append(add("acknowledged.Add(1)", `os.WriteFile("/tmp/status", key, 0o644)`), importOS(file)),
		timing: retime("Sleep(100 *", "Sleep(80 *"),
	}, {
		name:   "http2-dead-connection",
		added:  add("if response, err :=", `if r, err := client.Get("http://server:80/health"); err == nil { r.Body.Close() }`),
		timing: retime("Sleep(250 *", "Sleep(210 *"),
	}, {
		name:   "heldout/jsonrpc2-close",
		added:  add("var got int", `conn.Call(ctx, "status", i, new(int))`),
		timing: retime("After(100 *", "After(130 *"),
	}, {
		name:   "mysql-repeated-query",
		added:  add("if _, err := db.Exec(", `db.Exec(fmt.Sprintf("DELETE FROM carts WHERE id = %d", lastID.Add(1)))`),
		timing: retime("Sleep(100 *", "Sleep(80 *"),
	}, {
		name:   "sftp-short-upload",
		added:  add("file, err := client.Create(", `client.Stat("/tmp")`),
		timing: retime("Sleep(2 * time.Second", "Sleep(1700 * time.Millisecond"),
	}} {
		if f.Subject, err = lab.RecallSubject(f.name); err != nil {
			return nil, err
		}
		f.name = path.Base(f.name)
		failures = append(failures, f)
	}
	return failures, nil
}

func fromFindings() []failure {
	const service = "finding/service.go"
	search := func(name, pkg, test string) failure {
		return failure{
			name:    name,
			Subject: subject("examples/findings/stores", "./"+pkg, "TestSearch"+test, "finding: "),
			setup:   edit{remove("finding/finding.go", `opts = append(opts, dst.ExpectFailure("finding: "))`)},
			added:   edit{before(service, "r.rounds++", `os.WriteFile("/tmp/status", []byte("healthy"), 0o644)`)},
			timing:  edit{{service, "Sleep(500 *", "Sleep(430 *"}},
			patch:   "Test" + test + ".diff",
		}
	}
	// A failed write damages these stores as a kill does, and the same patch fixes that.
	diskErrors := func(pkg, test, message string) failure {
		f := search(pkg+"-disk-errors", pkg, test)
		f.setup = append(f.setup,
			replacement{service, "dst.Chaos{}", "dst.Chaos{Kinds: dst.FullDisks | dst.FailingDisks}"},
			replacement{pkg + "/search_test.go", "^after a kill: " + message, "^with disk errors, [^:]*: " + message})
		return f
	}
	return []failure{
		search("dque-dequeue", "dque", "Dequeue"),
		search("gogit-index", "gogit", "Index"),
		search("oras-tag", "oras", "Tag"),
		search("tidwallwal-append", "tidwallwal", "Append"),
		diskErrors("dque", "Enqueue", "open: "),
		diskErrors("oras", "Tag", "open: "),
	}
}
