package result

import "time"

// Event reports the progress of a run. Events may come from several goroutines.
type Event struct {
	// Target is set when a target has joined the run or cannot.
	Target *Target
	// Waiting is set while a target does not answer; its Reason says what is being waited for.
	Waiting *Target
	// Case and Result are set when a case has ended on a target.
	Case   *Case
	Result *Result
	// Done and Total are the numbers of finished and expected results of the whole run.
	Done, Total int
	// Left estimates how long the run still takes; 0 if that is not known yet.
	Left time.Duration
}
