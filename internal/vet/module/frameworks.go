package module

import (
	"go/types"
	"regexp"
	"slices"
)

// A framework runs some of its user's code on many machines, or many times, and needs equal results.
type framework struct {
	// path matches the import paths of the packages that declare the names below, in all versions.
	path *regexp.Regexp

	// methods maps an interface to those of its methods that must be deterministic.
	methods map[string][]string

	// context is a type. A function must be deterministic if it takes one, or calls unwrap for one.
	context, unwrap string

	// service is an interface that is generated into the user's packages. Its methods are roots.
	service string

	// free lists requests whose handlers need not be deterministic, even if they take a context.
	free []string

	// ordered lists types whose users must act in the same order everywhere, even if they only read.
	ordered []string

	// exempt lists functions and fields whose callbacks run once, or outside the deterministic code.
	exempt []string

	// unchecked lists fields of responses that may differ between nodes.
	unchecked []string

	// stopped is an error that a root returns when the framework tells it to give up its work.
	stopped string

	// replays is set for a workflow engine, which also forbids sleeping, goroutines and channels.
	replays bool
}

var frameworks = []framework{
	{
		// The documentation of FSM.Apply. Snapshots may differ between peers.
		path: regexp.MustCompile(`^github\.com/hashicorp/raft$`),
		methods: map[string][]string{
			"FSM":                {"Apply"},
			"BatchingFSM":        {"ApplyBatch"},
			"ConfigurationStore": {"StoreConfiguration"},
		},
	},
	{
		// The documentation of each method. Only a state machine on disk must save equal snapshots.
		path:    regexp.MustCompile(`/dragonboat(/v\d+)?/statemachine$`),
		stopped: "ErrSnapshotStopped",
		methods: map[string][]string{
			"IStateMachine":           {"Update"},
			"IConcurrentStateMachine": {"Update"},
			"IOnDiskStateMachine":     {"Update", "SaveSnapshot"},
		},
	},
	{
		// The ABCI specification, "Determinism". PrepareProposal and ExtendVote are free to differ.
		// Since CometBFT 1.0, the requests and responses are aliases for types of a versioned package.
		path:      regexp.MustCompile(`/abci/(types|v\d\w*)$`),
		free:      []string{"RequestPrepareProposal", "PrepareProposalRequest", "RequestExtendVote", "ExtendVoteRequest"},
		unchecked: []string{"Log", "Info", "Events", "RetainHeight", "NextBlockDelay"},
		methods: map[string][]string{
			"Application": {
				"InitChain", "BeginBlock", "DeliverTx", "EndBlock", "Commit",
				"ProcessProposal", "FinalizeBlock", "VerifyVoteExtension",
			},
		},
	},
	{
		// Package baseapp runs these while it executes a block. Every access to a store costs gas.
		path:    regexp.MustCompile(`(/(cosmos|finschia|lbm)-sdk|^cosmossdk\.io)/(types(/module)?|core/appmodule(/v2)?|core/store|store(/v2)?/(types|prefix))$`),
		context: "Context",
		unwrap:  "UnwrapSDKContext",
		service: "MsgServer",
		ordered: []string{"Context", "KVStore", "BasicKVStore", "Store", "EventManager", "EventManagerI"},
		methods: map[string][]string{
			"Msg":              {"ValidateBasic"},
			"HasValidateBasic": {"ValidateBasic"},
			"HasPreBlocker":    {"PreBlock"},
			"HasBeginBlocker":  {"BeginBlock"},
			"HasEndBlocker":    {"EndBlock"},
			"HasABCIEndBlock":  {"EndBlock"},
			"HasPrecommit":     {"Precommit"},
			"HasGenesis":       {"InitGenesis"},
			"HasABCIGenesis":   {"InitGenesis"},
		},
	},
	{
		// The documentation of package workflow in Temporal, Cadence and go-workflows. Its Context is
		// an alias for a type of an internal package, which differs between versions.
		path:    regexp.MustCompile(`^(go\.temporal\.io/(sdk|temporal)|go\.uber\.org/cadence|github\.com/cschleiden/go-workflows)/(workflow|internal(/.*)?)$`),
		context: "Context",
		ordered: []string{"Context", "Selector"},
		exempt: []string{
			"SideEffect", "SideEffectWithOptions", "MutableSideEffect", "MutableSideEffectWithOptions",
			"ExecuteActivity", "ExecuteLocalActivity", "SetQueryHandler", "SetQueryHandlerWithOptions", "Validator",
		},
		replays: true,
	},
}

// frameworkOf returns the framework that pkg belongs to, or the zero framework.
func (p *program) frameworkOf(pkg *types.Package) *framework {
	if p.framework[pkg] == nil {
		p.framework[pkg] = new(framework)
		i := slices.IndexFunc(frameworks, func(f framework) bool { return pkg != nil && f.path.MatchString(pkg.Path()) })
		if i >= 0 {
			p.framework[pkg] = &frameworks[i]
		}
	}
	return p.framework[pkg]
}

// contextOf returns the framework whose context t is, or nil.
func (p *program) contextOf(t types.Type) *framework {
	name := typeName(t)
	if name == nil || p.frameworkOf(name.Pkg()).context != name.Name() {
		return nil
	}
	return p.frameworkOf(name.Pkg())
}

// isFree reports whether a function with a parameter of type t may differ between runs: it handles
// a request that only one node answers, or it is a test's helper or a generator of test input.
func (p *program) isFree(t types.Type) bool {
	name := typeName(t)
	if name == nil || name.Pkg() == nil {
		return false
	}
	return name.Pkg().Path() == "testing" || isGenerator(t) || slices.Contains(p.frameworkOf(name.Pkg()).free, name.Name())
}

// isUnchecked reports whether a framework lets a field differ between nodes. The field may be nil.
func (p *program) isUnchecked(field *types.Var) bool {
	return field != nil && slices.Contains(p.frameworkOf(field.Pkg()).unchecked, field.Name())
}

// isOrdered reports whether a framework records the order in which a value of type t is used.
func (p *program) isOrdered(t types.Type) bool {
	name := typeName(t)
	return name != nil && slices.Contains(p.frameworkOf(name.Pkg()).ordered, name.Name())
}
