package diagnose

import (
	"cmp"
	"slices"

	"github.com/dstkit/dst/internal/report"
)

// A topic is a kind of evidence: how it is found, how much it counts, and how a headline states it.
type topic struct {
	name report.Topic
	find []search // none if the search for another topic yields this one too

	// required and observed are the strengths of evidence with that proof. A topic that no rerun can
	// prove has only the second.
	required, observed strengths

	// leads reports whether the strongest evidence is good enough for the headline.
	leads func(*inquiry, *report.Evidence) bool

	opening string // of a headline, unless the evidence is required
	quotes  detail
}

// A search adds evidence to an inquiry.
type search func(*inquiry)

// strengths holds the strength of evidence that names the operation that went wrong, and of vague evidence.
type strengths struct{ specific, vague strength }

// A strength says how well evidence explains a failure.
type strength int

// The strengths, from the greatest: proven causes, then what the failure looks like, then unproven
// faults. A fault whose effect is unknown follows the faults, packets and calls whose effect is known.
const (
	provenLoss    strength = iota + 1 // it says more than the power loss that caused it
	provenQuirk                       // the failure needs it under other schedules too
	provenStall                       // the longest stall of a run without faults, or the stall of a fault
	provenError                       // of a disk, or a custom fault; a later restart only exposes its damage
	provenEffect                      // a fault, with the operation that it broke
	provenDraw                        // a map's order or a random number, in a run that needs no random fault
	provenInput                       // of the test, in a run without faults
	concurrency                       // of the few operations that a run without faults needs
	provenFault                       // whose effect is unknown
	visibleEffect                     // a fault or a mistake that the failure quotes or waits for
	interruption                      // a kill, with the update that it interrupted
	provenTiming                      // it may only decide where something else lands
	damage                            // to a file that the program used
	pattern                           // in database traffic
	crowding                          // an overlap among so many operations that some always do
	sideEffect                        // of a fault, with no known link to the failure
	suspect                           // any other unproven fault
	background                        // it is likely to be there in a passing run too
	precondition                      // an input that a failure needs beside its faults
	workload                          // every failure needs some
)

// The strengths that most faults have.
var asCause, asSuspect = strengths{provenEffect, provenFault}, strengths{suspect, suspect}

// An input is vague beside a fault.
var asInput = strengths{provenInput, precondition}

// A detail selects the line of details that a headline includes.
type detail int

const (
	faultEffect detail = iota // the first, if it says what a fault hit
	firstDetail
)

// The openings of headlines.
const (
	failsBecause  = "It fails because "
	failsAfter    = "It fails after "
	beforeFailure = "Before the failure, "
	failsGiven    = "It fails without any random fault, when "
	failsUnaided  = "It fails without any random fault, after "
)

// topics are searched in this order, which spends reruns on the most informative ones first. A search
// may refer to the evidence of the earlier ones. The order does not affect the ranking.
var topics = []topic{
	{
		name: report.LostData, find: []search{(*inquiry).testDecisions, (*inquiry).explainLostData},
		required: strengths{provenLoss, provenLoss}, observed: strengths{damage, damage}, leads: (*inquiry).lossMatters, opening: failsAfter,
	},
	{
		name: report.Crash, find: []search{(*inquiry).explainInjections},
		required: asCause, observed: strengths{interruption, suspect}, leads: (*inquiry).onlyCandidate, opening: beforeFailure,
	},
	{
		name: report.Fault, find: []search{(*inquiry).explainDecisions},
		required: asCause, observed: asSuspect, leads: (*inquiry).proven, opening: failsAfter,
	},
	{
		name:     report.Network,
		required: asCause, observed: asSuspect, leads: (*inquiry).proven, opening: failsAfter,
	},
	{
		name:     report.Stall,
		required: strengths{provenStall, provenTiming}, observed: asSuspect, leads: (*inquiry).proven, opening: failsAfter,
	},
	{
		name: report.Race, find: []search{(*inquiry).explainHolds},
		required: strengths{provenStall, provenStall}, observed: asSuspect, leads: (*inquiry).proven, opening: failsAfter,
	},
	{
		name:     report.Quirk,
		required: strengths{provenQuirk, provenTiming}, observed: asSuspect, leads: (*inquiry).proven, opening: failsAfter,
	},
	{
		name:     report.Timing,
		required: strengths{provenTiming, provenTiming}, observed: asSuspect, leads: (*inquiry).beyondFaults, opening: failsAfter,
	},
	{
		name:     report.Workload,
		required: strengths{workload, workload}, observed: strengths{workload, workload}, leads: never, opening: failsAfter,
	},
	{
		name: report.Disk, find: []search{(*inquiry).explainDiskErrors, (*inquiry).proveLossesBySyncs},
		required: asCause, observed: strengths{damage, suspect}, leads: (*inquiry).noBetterCause, opening: failsAfter,
	},
	{
		name: report.Schedule, find: []search{(*inquiry).explainSchedule},
		required: asCause, observed: asSuspect, leads: (*inquiry).proven, opening: failsAfter,
	},
	{
		name: report.Clock, find: []search{(*inquiry).explainStart},
		required: asCause, observed: asSuspect, leads: (*inquiry).proven, opening: failsAfter,
	},
	{
		name:     report.MapOrder,
		required: strengths{provenDraw, provenDraw}, observed: asSuspect, leads: specific, opening: failsAfter,
	},
	{
		name:     report.Random,
		required: strengths{provenDraw, provenDraw}, observed: asSuspect, leads: specific, opening: failsAfter,
	},
	{
		name: report.Input, find: []search{(*inquiry).explainCalls, (*inquiry).explainInputs},
		required: asInput, observed: asInput, leads: specific, opening: failsGiven,
	},
	{
		name: report.Lingering, find: []search{(*inquiry).explainLingering},
		observed: strengths{visibleEffect, sideEffect}, leads: specific, opening: beforeFailure,
	},
	{
		name: report.FailedCall, find: []search{(*inquiry).explainFailedCalls, (*inquiry).explainQuotedResponse},
		observed: strengths{visibleEffect, sideEffect}, leads: specific, opening: beforeFailure,
	},
	{
		name: report.Address, find: []search{(*inquiry).explainWrongAddresses, (*inquiry).explainFormerAddress},
		observed: strengths{visibleEffect, suspect}, leads: specific, opening: failsAfter, quotes: firstDetail,
	},
	{
		name: report.Database, find: []search{(*inquiry).explainDatabases},
		observed: strengths{pattern, background}, leads: (*inquiry).withoutFault, opening: failsUnaided, quotes: firstDetail,
	},
	{
		name: report.Overlap, find: []search{(*inquiry).explainOverlap},
		observed: strengths{concurrency, crowding}, leads: (*inquiry).withoutFault, opening: failsUnaided, quotes: firstDetail,
	},
}

func topicOf(v *report.Evidence) *topic {
	return &topics[slices.IndexFunc(topics, func(t topic) bool { return t.name == v.Topic })]
}

func strengthOf(v *report.Evidence) strength {
	s := topicOf(v).observed
	if isDecisive(v) {
		s = cmp.Or(topicOf(v).required, s)
	}
	if e := firstOf(v.Events); e != nil && isDecisive(v) && (e.LostDisk || isCustomFault(e)) {
		return provenError
	}
	if v.Vague {
		return s.vague
	}
	if v.Topic == report.Disk && isDecisive(v) && slices.ContainsFunc(v.Events, isDiskError) {
		return provenError
	}
	return s.specific
}

// compareEvidence puts stronger evidence first. Of two equally strong facts the later one comes first,
// since the earlier may only set the timing. Patterns keep the order in which they were found.
func compareEvidence(a, b report.Evidence) int {
	if x, y := strengthOf(&a), strengthOf(&b); x != y || x == pattern {
		return cmp.Compare(x, y)
	}
	return cmp.Compare(b.At, a.At)
}
