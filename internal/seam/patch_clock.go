package seam

// clockPatches make package time follow the world's clock.
func clockPatches() []Patch {
	return []Patch{
		{File: "runtime/time.go", Edits: []Edit{
			{In: "func time_runtimeNow(", Find: "\treturn time_now()\n",
				Replace: "\tif sec, nsec, mono, ok := dstNow(); ok {\n\t\treturn sec, nsec, mono\n\t}\n$0"},
			{In: "func time_runtimeNano(", Find: "\treturn nanotime()\n", Replace: "\treturn dstNano()\n"},
			{In: "type timer struct {", Find: "\tts *timers\n", Replace: "$0\n\tdstw *dstWorld // world whose clock it follows, unless isFake; or nil\n\tdstp *dstProcess  // host that set it\n\tdstBoot dstBootTimer\n"},
			{In: "func timeSleep(", Find: "\t\tnow = nanotime()\n",
				Replace: "\t\tif h := gp.dst.process; h != nil {\n\t\t\tnow = h.world.now\n\t\t\tns = dstShortened(h.world, h.clock.virtual(ns))\n\t\t} else {\n\t\t\tnow = nanotime()\n\t\t\tt.dstBoot.sleep(ns)\n\t\t}\n"},
			{In: "func timeSleep(", Find: "\tif t.isFake {\n", Replace: "\tif t.isFake || gp.dst.world != nil {\n"},
			{In: "func newTimer(", Find: "\tt.modify(when, period, f, arg, 0)\n", Replace: "\tt.dstBoot.set(when)\n\tt.modify(dstWhen(when), dstPeriod(period), f, arg, 0)\n"},
			{In: "func (t *timer) unlockAndRun(", Find: "t.period*(1+delay/t.period)", Replace: "dstShortened(t.dstw, t.period)*(1+delay/t.period)"},
			{In: "func resetTimer(", Find: "\treturn t.reset(when, period)\n", Replace: "\tt.dstBoot.set(when)\n\treturn t.reset(dstWhen(when), dstPeriod(period))\n"},
			{In: "func (t *timer) modify(", Find: "\tt.trace(\"modify\")\n", Replace: "$0\tdstOwn(t)\n"},
			{In: "func (t *timer) modify(", Find: "\tif wake {\n", Replace: "\tif wake && t.dstw == nil {\n"},
			{In: "func (t *timer) maybeAdd(", Find: "\tvar ts *timers\n\tif t.isFake {\n",
				Replace: "\tvar ts *timers\n\tif t.dstw != nil && !t.isFake {\n\t\tts = &t.dstw.timers\n\t} else if t.isFake {\n"},
			{In: "func (t *timer) maybeAdd(", Find: "\t\tt.state |= timerHeaped\n",
				Replace: "\t\tif t.dstw != nil {\n\t\t\tt.rand = uint32(dstDraw(&t.dstw.rng))\n\t\t}\n$0"},
			{In: "func (t *timer) maybeAdd(", Find: "\tif wake {\n", Replace: "\tif wake && t.dstw == nil {\n"},
			// Whether the head was cleaned must not depend on a request to stop.
			{In: "func (ts *timers) cleanHead(", Find: "\t\tif gp.preemptStop {\n", Replace: "\t\tif gp.preemptStop && gp.dst.world == nil {\n"},
			{In: "func (t *timer) maybeRunChan(", Find: "\tnow := nanotime()\n", Replace: "\tnow := dstTimerNow(t)\n"},
			{In: "func (t *timer) maybeRunChan(", Find: "\tif t.astate.Load()&timerHeaped != 0 {\n", Replace: "\tdstBootReceive(t)\n$0"},
			{In: "func blockTimerChan(", Find: "\tadd := t.needsAdd()\n", Replace: "\tadd := t.needsAdd() && !t.dstBoot.hidden()\n"},
			{In: "func (t *timer) unlockAndRun(", Find: "\tf := t.f\n", Replace: "\tdstw, dstp := t.dstw, t.dstp\n\tt.dstBoot.expire(t.period)\n$0"},
			{In: "func (t *timer) unlockAndRun(", Find: "\tf(arg, seq, delay)\n",
				Replace: "\tif dstw != nil {\n\t\tdstFire(dstw, dstp, f, arg, seq, delay)\n\t} else {\n\t\tf(arg, seq, delay)\n\t}\n"},
		}},
		{File: "runtime/netpoll.go", Edits: []Edit{
			{In: "func poll_runtime_pollSetDeadline(", Find: "\t\td += nanotime()\n", Replace: "\t\tdstBootDeadline(pd, d, mode)\n$0"},
		}},
		// A bubble of testing/synctest keeps its own time in a world, too. The goroutine that
		// wakes when the bubble is idle waits for the token like any other.
		{File: "runtime/proc.go", Edits: []Edit{
			{In: "func park_m(", Find: "\t\tbubble.decActive()\n\t}\n\n", Replace: "\t\tdstDecActive(bubble, gp)\n\t}\n\n"},
		}},
		{File: "runtime/synctest.go", Edits: []Edit{
			{In: "func synctestRun(", Find: "\t\trunqput(pp, bubble.main, true)\n\t\twakep()\n",
				Replace: "\t\tif !dstReady(bubble.main) {\n\t\t\trunqput(pp, bubble.main, true)\n\t\t\twakep()\n\t\t}\n"},
		}},
	}
}
