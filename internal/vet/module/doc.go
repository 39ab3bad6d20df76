// Package module finds the nondeterminism that matters, by looking at a whole module at once. Its
// findings are those that dstvet -ci prints.
//
// A root is a function that must be deterministic, such as the Apply method of a replicated state
// machine. [Check] follows the calls from the roots, through the module's own interfaces and tables
// of functions, and looks for sources of nondeterminism in the code that it reaches. In all other
// code, it looks only for the order of maps.
//
// A source alone is no finding. Its value is followed through variables, fields, arguments and
// results, until it reaches data or ends in a log, a metric, a trace or a sort without ties.
package module
