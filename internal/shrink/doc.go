// Package shrink minimizes a failing run. It looks for the few random decisions that the failure
// needs, and replaces the others by the default choice: no fault, no delay. Each attempt is a run
// of the test under another [trial.Plan].
//
// A [Search] holds the smallest failing run so far, and the [Limit] on its reruns.
// [Search.Minimize] applies the list of passes in pass.go. A pass only proposes plans: the search
// runs them, adopts those that fail in the same way, and counts the reruns and successes of each
// pass. Once the limit is reached, every proposal is rejected, so a pass needs no budget of its own.
package shrink
