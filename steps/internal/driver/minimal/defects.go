package minimal

// defect is a deliberate error of the client. Each is one that a library has had.
type defect string

const (
	firstSeedOnly        defect = "first-seed-only"
	emptyHostIsLocal     defect = "empty-host-is-localhost"
	crashesWithoutHost   defect = "crashes-without-host"
	splitsIPv6           defect = "splits-ipv6"
	noLoginAtNewNodes    defect = "no-login-at-new-nodes"
	skipsEmptyTag        defect = "skips-empty-tag"
	hashesLowBytes       defect = "hashes-low-bytes"
	scriptsAnywhere      defect = "scripts-anywhere"
	errorsAreMissingKeys defect = "errors-are-missing-keys"
	forgetsMoved         defect = "forgets-moved"
	noAsking             defect = "no-asking"
	askChangesMap        defect = "ask-changes-map"
	noAskingBeforeMulti  defect = "no-asking-before-multi"
	resendsPipeline      defect = "resends-pipeline"
	spins                defect = "spins"
	splitsTransactions   defect = "splits-transactions"
	forgetsWatch         defect = "forgets-watch"
	neverRefreshes       defect = "never-refreshes"
	waitsForEver         defect = "waits-for-ever"
	keepsLateConnection  defect = "keeps-late-connection"
	repeatsWrites        defect = "repeats-writes"
	forgetsReadOnly      defect = "forgets-readonly"
	writesToReplicas     defect = "writes-to-replicas"
	neverResubscribes    defect = "never-resubscribes"
	ignoresUnsubscribe   defect = "ignores-sunsubscribe"

	trustsSlotMap           defect = "trusts-slot-map"
	trustsRedirections      defect = "trusts-redirections"
	needsAllSlots           defect = "needs-all-slots"
	sharesConnections       defect = "shares-connections"
	closeKeepsSubscriptions defect = "close-keeps-subscriptions"
	plainTextToNewNodes     defect = "plain-text-to-new-nodes"
	hidesLoginError         defect = "hides-login-error"
)

// Defects has, for each deliberate error, a scenario that catches it.
var Defects = map[defect]string{
	firstSeedOnly:        "library/address/3",
	emptyHostIsLocal:     "library/address/5",
	crashesWithoutHost:   "library/address/4",
	splitsIPv6:           "library/address/7",
	noLoginAtNewNodes:    "library/address/8",
	skipsEmptyTag:        "library/routing/2",
	hashesLowBytes:       "library/routing/3",
	scriptsAnywhere:      "library/routing/4",
	errorsAreMissingKeys: "library/routing/6",
	forgetsMoved:         "library/redirection/2",
	noAsking:             "library/redirection/3",
	askChangesMap:        "library/redirection/4",
	noAskingBeforeMulti:  "library/transaction/3",
	resendsPipeline:      "library/redirection/7",
	spins:                "library/redirection/8",
	splitsTransactions:   "library/transaction/4",
	forgetsWatch:         "library/transaction/5",
	neverRefreshes:       "library/failover/1",
	waitsForEver:         "library/failover/2",
	keepsLateConnection:  "library/uncertain/1",
	repeatsWrites:        "library/uncertain/3",
	forgetsReadOnly:      "library/replica/2",
	writesToReplicas:     "library/replica/3",
	neverResubscribes:    "library/subscription/3",
	ignoresUnsubscribe:   "library/subscription/2",

	trustsSlotMap:           "library/oddity/2/1",
	trustsRedirections:      "library/oddity/3/1",
	needsAllSlots:           "library/oddity/4",
	sharesConnections:       "library/threads/2",
	closeKeepsSubscriptions: "library/closing/2",
	plainTextToNewNodes:     "library/address/12",
	hidesLoginError:         "library/address/13",
}
