package result

// Declaration is a file of known deviations that was applied to the results.
type Declaration struct {
	// File is its path as given.
	File string `json:"file"`
	// Targets are the names of the targets that it applies to.
	Targets []string `json:"targets,omitempty"`
	// Stale are the entries that match no result, such as an unknown id or a feature that the target does have. (A
	// stale entry about a single result is recorded there.) Each makes the run unexpected, because an outdated list
	// would hide new failures.
	Stale []StaleEntry `json:"stale,omitempty"`
}

// StaleEntry is an entry that no longer fits.
type StaleEntry struct {
	// Entry is the id of a scenario, or "area pubsub", "ability nodes-conf", "command cluster-links".
	Entry string `json:"entry"`
	// Line is the line number in the file, from 1.
	Line int `json:"line"`
	// Why says what has changed.
	Why string `json:"why"`
}

// Declared is a declared deviation of a case on a target.
type Declared struct {
	// Reason is the reason given in the declaration, and Link the issue.
	Reason string `json:"reason"`
	Link   string `json:"link,omitempty"`
	// Expires is the day, YYYY-MM-DD, from which the entry no longer applies; empty: never.
	Expires string `json:"expires,omitempty"`
	// Stale says why the entry no longer fits: the case passes, or the entry has expired. It makes the result
	// unexpected.
	Stale string `json:"stale,omitempty"`
	// OfRelease means that the profile of the server's release knows the fault, not the user's declaration.
	OfRelease bool `json:"ofRelease,omitempty"`
}
