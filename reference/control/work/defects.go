package work

// Defect is a deliberate error of the controller, with which the tests are tested.
type Defect string

const (
	sourceToldFirst          Defect = "source-told-first"
	sourceOpenedFirst        Defect = "source-opened-first"
	keysLeftBehind           Defect = "keys-left-behind"
	trustMemoryAfterRestart  Defect = "trust-memory-after-restart"
	progressInvented         Defect = "progress-invented"
	stuckAfterSourceFailover Defect = "stuck-after-source-failover"

	// EffectBeforeIntent and ActAfterLease are implemented by package server.
	EffectBeforeIntent Defect = "effect-before-intent"
	ActAfterLease      Defect = "act-after-lease"
)

// Defects describes what a controller with each of them does.
func Defects() map[Defect]string {
	return map[Defect]string{
		sourceToldFirst:   "assigns a slot to the target on the source first, so that no node owns it for a moment",
		sourceOpenedFirst: "marks a slot as migrating on the source before the target imports it",
		keysLeftBehind:    "assigns a slot to the target after the first batch of keys, even if more keys are left",
		trustMemoryAfterRestart: "after a restart, treats the slots that were open before as migrated, without " +
			"checking them",
		stuckAfterSourceFailover: "does not tell the target of open slots that their source has failed over, so the " +
			"move never ends",
		progressInvented:   "counts each migrated key twice",
		EffectBeforeIntent: "opens slots before the operation is committed to the journal, which may still reject it",
		ActAfterLease:      "continues its operations after another controller has become the leader",
	}
}
