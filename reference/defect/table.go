package defect

// The defects, by area. The table below says what each of them does.
const (
	// distribution
	WrongPolynomial Defect = iota
	SecondHashTag
	NoHashTag
	LastBrace
	ExpiryNotReplicated
	ReplicaShowsExpired
	LongKeysCut
	ReplicaCountsNothing
	PromotedNeverExpires
	ScanEndsEarly
	RelativeExpiry
	ExistsShowsExpired
	HidesFromPrimary
	LazyExpiryNotReplicated
	RandomKeyShowsExpired
	ScanShowsExpired
	EvictedStay
	GetexReplicatedRelative
	ReplicaEvicts
	EvictsInHandover
	FullSyncDropsExpiry
	StoresNotReplicated
	SpopReplicatedVerbatim
	XAddReplicatedVerbatim
	GetdelNotReplicated
	ScriptReplicatesFirstWrite
	FailedScriptNotReplicated
	ExecReplicatedWithoutMulti
	PastExpiryNotReplicated
	MPopNotReplicated
	ReplacedKeepTTL
	IncrDropsTTL
	RenameDropsTTL
	CopyDropsTTL
	EmptySetsStay
	ExpiredStopsNX
	ScanEndsAtNoMatch
	ScanTypeIgnored
	KeysInPatternSlot
	MSetKeepsFirst
	KeepTTLNotReplicated
	VolatileEvictsAll
	ScanCountsKeys
	EvictionNotSignalled
	FloatsDropTTL
	NoAckConsumerNotReplicated
	DeliveredIDNotReplicated
	AutoclaimNotReplicated
	GetexPersistNotReplicated
	TTLShowsExpired
	ScanEndsAtEmptied
	DumpShowsExpired
	ObjectShowsExpired
	ReplicaExpires
	LongScriptsInPart
	DeliveryTimeNotReplicated
	FieldFloatsLast
	EmptySortStays
	LongestTTLGoes
	HugeTTLWraps
	SmoveOfKnownStays
	PersistRevives

	// basics
	DelCountsAll
	PasswordLogsOut
	HelloResets
	WrongPasswordLogsOut
	ResetKeepsProtocol

	// redirection
	AskForMoved
	MovedWithoutPort
	MovedToMyself
	RedirectsNothing
	ReadOnlyIgnored
	ReadOnlySticks
	ReadsUnasked
	ReadOnlyWrites
	NoOwnerNoError
	DownServes
	CoverageIgnored
	DownReadsRefused
	ReadOnlyForAll
	ResetKeepsReadOnly
	SubcommandsAnywhere
	BulkRedirects
	EmptyKeyAnywhere
	GetKeysReturnsFirst
	RESP3InName
	ReplicaFlushes
	StoreDistAnywhere
	MemoryUsageAnywhere
	InfoWithoutKeys
	ReadsTakenForWrites
	ReadOnlyAnywhere
	ExecInRESP2
	MovedBehindErr
	ValuesAreKeys
	DownBeforeCrossSlot
	RedirectsUnsilenced
	ScriptsAreWrites
	GetKeysOmitsMigrateKeys
	ScriptsWriteOnReplica
	OrphansRedirect
	ReplicasDownRefuse
	WaitersMissDownCluster
	GetKeysReturnsFirstStore
	GroupTakenForStreams
	PasswordTakenForKeys
	GetKeysOmitsMigrateKey
	GetKeysOmitsLCS
	ManyKeysLoseFirst
	KeylessEvalRefused
	GetkeysCrashes
	ObjectCrashes
	UnbalancedXreadCrashes
	GeoReadsAnywhere
	ExecIsWrite
	GetKeysOmitsSortRO

	// multikey
	NoCrossSlot
	ExecCrossesSlots
	MovedKeepsMulti
	MovedKeyUnwatched
	ScriptAnywhere
	WatchAnywhere
	FunctionsAnywhere
	CountedKeysAnywhere
	ExecStays
	RefusalKeepsMulti
	WatchOutlivesExec
	KeywordKeysAnywhere
	SortReadsAnywhere
	FunctionLoadNotReplicated
	WatchesFirst
	ExecIgnoresOpen
	ExecWritesOnReplica
	WaitsForFirst
	TwoKeysChecked
	WritersTrusted
	ReplicaReadsNoStreams
	ExecWhileDown
	ScriptsWriteWhileDown
	FlushUnwatched
	FunctionsNotCopied
	DeclaredSlotForAll
	FunctionDeleteNotReplicated
	ReplicaDoesNotUnblock
	PersistUnwatched
	UnwatchIgnored
	OwnWritesUnwatched
	ExecStopsAtError
	ResetKeepsMulti
	TransactionsWait
	LostUnwatched
	DiscardKeepsWatch
	BrokenExecGoesOn
	SameValueUnwatched
	WatchInMulti
	NestedMultiClearsQueue
	DigestsAsWritten
	TimeGoesOnInScripts
	ScriptFlushKeeps
	LastWaiterFirst
	WaitersServedInExec
	LastKeyFirst
	OtherTypeEndsWait
	UnblockErrorIgnored
	BlockTimeoutRestarts
	WatchedInOneSlot
	ReplicatedUnwatched
	ScriptsUnwatched
	OneScriptStopsAll
	RenamedUnwatched
	DestroyedGroupWaits
	WaitsWholeSeconds
	ScriptsDoNotUnblock
	ReadingScriptsWrite
	ScriptsWriteWhenFull
	EmptiedStreamsAnswer
	DeletedStreamWaits
	DollarMovesOn
	BlockedForgetNoAck
	FunctionFlushNotReplicated
	BlockedForgetCount
	BlockedForgetEnd
	ResetKeepsWatch
	BlockedReadersRedirected
	SortStoresAnywhere
	ExpiredUnwatched
	AbortKeepsWatch
	MovedExecStaysOpen
	ScriptsCrossSlots
	CrossSlotFlagIgnored
	WaitedMoveReversed
	WatchForgetsChanges
	OwnEntriesWait
	FlushForgetsFunctions
	ScriptsGetResp3
	OneWatcherAborted
	BrpopChecksFirst
	ScriptsReachAnywhere
	SortGetsAnywhere
	UndeletedUnwatched
	WaitsForOptions
	RandomKeyInExecCrashes

	// migration
	AskingSticks
	AskingIgnored
	AskingLostInMulti
	ImportWithoutAsking
	AskForPresent
	NoAsk
	NoTryAgain
	SetSlotLeavesKeys
	StableIgnored
	ImportWithoutEpoch
	ImportStaysOpen
	OpenSlotsForgotten
	MigrateDropsTTL
	MigrateKeepsSource
	MigrateLosesKeys
	MigrateCopyDeletes
	MigrateNeverReplaces
	MigrateReplaces
	MigrateNoKeyOK
	MigrateLeavesOne
	RestoreTakesDamaged
	DumpDamaged
	CountsAllKeys
	ListsTooMany
	WaitsForever
	AskingForAll
	ErrorsKeepAsking
	AskingAlone
	SameKeyIsSeveral
	SetSlotBumpsAll
	OneOpenSlot
	LastSlotStays
	AddSlotsLeavesImport
	BlockedTwice
	MigrateWaits
	ReplicaOfRoleStays
	ReplaceKeepsTTL
	DeadConnectionKept
	WritesToMoving
	RepliesInOnePiece
	ImportKeptSilent
	ImportAlwaysBumps
	ScriptsForgetAsking
	ImportersWaitNot
	PreambleIgnored
	ImportedStays
	RestoresExpired
	OnlyListsSentOn
	BlockedPopsNotReplicated
	DiscardKeepsAsking
	MigrateCopyDeletesOnReplicas
	AskKeepsMulti
	FirstTargetStays
	ExpiredIsThere
	RestoreDoesNotUnblock
	RestoreReplicatedRelative
	AllWaitersGo
	GroupReadersWaitOn
	GoneClientsTake
	PauseIgnored
	LMoveDoesNotUnblock
	SetNodeCloses
	ImportEndsAtFailover
	MigratingStaysOpen
	LastSlotUnlisted
	MovedStayAtReplicas
	MovedReturn
	GiverStaysPrimary
	MovesWholeSeconds
	LongListsCut
	GroupsStayBehind
	FieldTimesStay
	AbsTTLIgnored
	ImportCountsFromOwn
	MigrateCountsAnswers
	ForgottenStayTarget
	MigratedStayListed
	MigratingRefusesWrites
	WaitersOutliveRole
	FirstTTLMoves
	MissingTakesNext
	OpenSlotsUnseen
	ImportsForgotten
	SetSlotClosesOthers
	PauseForgetsAsking
	RestoreKeepsOld
	PromotionUnblocks
	ExecWhileMigrating
	ScriptRecreatesMoved
	RestoresAnywhere
	ReadOnlyGetsNil
	MovingNeverExpire
	ReplicasOwnBySetslot
	ReplicaTakesSetslot
	MigratesToReplica
	RefusedSelectKept
	PreviousTTLMoves
	ExpiredAskCrashes
	MigrateGetsAsk
	OneKeyTriesAgain
	RefusedLeaveReplicas
	MigratedStreamCrashes
	BlockedReadsNotReplicated

	// setup
	SlotsWithoutReplicas
	SlotsMergeGaps
	SlotsListFailed
	SlotsListBlank
	ShardsAllOnline
	NodesWithoutMyself
	SuspectsAsFailed
	InfoCountsFailed
	EmptyPrimariesCount
	ForgetsForget
	ForgetsOwnPrimary
	SoftResetIsHard
	HardResetKeepsID
	ResetKeepsEpochs
	ResetKeepsData
	ReplicaOfReplica
	ReplicateWithSlots
	AddSlotsHalf
	ForgetsSlotsOnRestart
	ForgetsEpochs
	NoVars
	SavesOnce
	PongInSeconds
	AlwaysConnected
	ReplicaEpochOwn
	ReplicasDisconnected
	ShardsWithoutOffset
	ReplicatesOnce
	SavesNothing
	BusPortGuessed
	TopologyCached
	ReplicateWithKeys
	LoadsForever
	ForgottenKeepsSlots
	ResetKeepsForgotten
	BusPortDefault
	FileInOneSlot
	HandshakesSaved
	MeetBusPortIgnored
	ForgetLeavesReplicas
	RoleNotSaved
	SavesLate
	PingSentStays
	MeetsTwice
	LongIDs
	OldFileOneShard
	ShardsWithoutEmpty
	OwnBusPortGuessed
	ForgottenReturnsByGossip
	OldFileClaims
	ImportsDropped
	StrayTaken
	FileExpiryRelative
	FunctionsNotSaved
	FlushSlotsWithKeys
	RangeWithoutLast
	AskedNamedFirst
	FileOrderMatters
	RewriteLosesWrites
	RestartTakesEpoch
	ForgottenStayOut
	MeetsOneAtATime
	BusPortUnchecked
	ForgottenOnce
	ForgottenCountAsUp
	NoOneKeepsKeys
	NoOneEmptiesPrimary
	EpochZeroRefused
	ShardNotSaved
	EpochSetLate
	NewAddressNotSaved
	ShardSlotsAsText
	ShardsFlat
	LinksOneWay
	HandshakesNeverEnd
	StraysUnmarked
	EpochSetAlone
	AnnouncesStoredIP
	ResetWithKeys
	FailedHidesShard
	StableNotSaved
	OwnIPOnlyByMeet
	MeetErrorBare
	ForgetsItself
	ForgottenPrimaryCrashes
	ForgottenReplicaListed
	ForgottenTwiceCrashes
	BumpOnlyReplies
	NodesAddLastSlot
	EmptyLinesRefused
	ZerosRefused
	OtherShardRefused
	DamagedFileCrashes
	SlotBeyondTaken
	ResetNeedsArgument
	SlotsWithoutFailed
	HandshakeCrashesShards

	// bus
	StaleClaimWins
	ClaimsIgnored
	ReplicaClaims
	LostAddressLearned
	UpdateWithGivenUp
	QuietOwnerLoses
	StrayKeysStay
	UpdateIgnored
	UpdateNotSent
	EpochNotLearned
	CollisionWrongNode
	CollisionIgnored
	StrangersJoin
	NoGossip
	FailWithoutMajority
	FailNotBroadcast
	FailIgnored
	FailAboutMyself
	ReplicasAccuse
	AccusationsStay
	AccusationsNeverExpire
	VoteTwice
	VoteAgain
	VoteNotSaved
	VoteInOldEpoch
	VoteAgainstLiving
	VoteForOutdated
	EmptyVotes
	NeverVotes
	ForeignVotesCount
	ShortEpochs
	UpdateWithoutSlots
	OldVotesCount
	VotesAddUp
	FailedAgainForgiven
	OneForgotten
	ClaimsEndAtImport
	PausesForAnyNode
	GossipIntroduces
	MovedStaysLost
	NewAddressIgnored
	QuietSlotStaysFree
	FuturePongsBelieved
	ForgottenAccuse
	SuspectsLeftOut
	DataNoSign
	CollisionKeepsCurrent
	MigratingSpared
	UpdateOverrules
	ReplicaWithoutSlots
	VoteTimeByReplica
	UnknownExtensionEnds
	ReplicasConcludeNothing
	FailOfReplicaIgnored
	OffsetNotSentToSiblings
	ResetKeepsVote
	AccusationsExpireEarly
	VoteAgainEarly
	LostStayAtReplicas
	LostReturn
	GossipClearsFail
	AccuserCountsOften
	EqualClaimWins
	AcceptsPongOfAnyNode
	SavedFailureStays
	UnknownTypeEndsLink
	SplitMessagesEndLink
	DemotedKeepSlots
	UpdateSkipsReplicas
	NoFailoverFlagStays
	GossipCountsAsPong
	StrangersFail
	AsksWithOwnEpoch
	EpochsOfPrimaries
	MeetKeepsAddress
	ForgottenTooLong
	FirstClaimCorrected
	ExchangedSlotsUnseen
	ReplicasDoNotBroadcastFail
	FailedOwnersLoseSlots
	WinnerLowersEpoch
	ReplicaLoopCrashes
	ClaimsTakeImporting
	UpdateKeepsEpoch
	ReplicaLoopHangs
	StrangersGossip
	GossipPortSwapped
	BadPingCrashes
	PausedLossCrashes

	// failure
	FailNeverCleared
	NeverSuspects
	NoElection
	MinorityElects
	NoFailoverIgnored
	WinnerKeepsEpoch
	OldDataFirst
	DataAgeIgnored
	LoserStaysPrimary
	SiblingStays
	MFStartIgnored
	RejoinsAtOnce
	ForgivenAtOnce
	ManualWithoutPause
	ForceNeedsPrimary
	FullDiskIgnored
	HalfNodesConf
	TakeoverWithoutEpoch
	TakeoverAsks
	WaitCountsAllReplicas
	ReplicasStay
	MigratesAnyway
	BarrierIgnored
	PauseStays
	ReplicaWaits
	HandoverTooEarly
	PingsInHandover
	ExpiresInHandover
	ScriptsInHandover
	ReadsWaitForHandover
	SecondHandoverIgnored
	HandoverNeedsWrites
	BlankTakesOver
	DivergedGoesOn
	NodeTimeoutOnce
	NoFailoverStays
	CoverageOnce
	MinReplicasIgnored
	LivingMajority
	ReconnectRestartsClock
	PromotionKeepsHistory
	EmptyPrimaryReplaced
	NoFailoverBlocksManual
	DataAgeStopsForce
	RankIgnored
	ReplacedStaysPrimary
	ReplicasForgivenLate
	ReplicasPingedSeldom
	WinnerKeepsSilent
	ScriptsNeedNoReplicas
	AsksAgainAndAgain
	SparesMigrateToAnyPrimary
	SparesToFailed
	SparesToEmpty
	NewPrimariesGetNone
	ExecInHandover
	ForceSkipsElection
	ContinueKeepsID
	WaitOutlivesRole
	FailedStaySuspected
	StaleLinkKept
	PromotionNotSaved
	HandoverNeverEnds
	SparesGoAtOnce
	BarrierCountsFailed
	SuspicionTakesDown
	ValidityWithoutPing
	OffsetLearnedOnce
	PausedStays
	TakeoverNextEpoch
	ResyncKeepsKeys
	ResyncKeepsFunctions
	StaleDataServed
	WaitCountsReturned
	RestartCopiesAll
	WaitEndsEarly
	HalfIsMajority
	HeldWritesStay
	CopyLosesWrites
	PromotedGetNoSpares
	AllSparesGo
	PromotionEndsHistory
	IDOutlivesBacklog
	HalfCommandsSkipped
	ShortBacklogContinues
	DropsDataEarly
	ServesAtStartup
	FirstOffsetStays
	SilentPrimaryKept
	PauseOutlivesHandover
	OwnersNeverForgiven
	EmptiedFollowsAnyway
	IdleBreaksCopyAll
	PingsUncounted
	WaitSkipsScripts
	ReplicaDropsHistory
	WrittenIsSynced
	SyncingIsFresh
	AppendedTwice
	SnapshotNotAppended
	ReplicaSkipsExpired
	SyncingCounts
	OwnWritesSynced
	ExpiryAtLoadNotReplicated
	ReplayExpiresEarly
	OnlyReplicaNeverFails
	ReplicaOpensSlots
	AddsFailedSlots
	SyncedIsForgotten
	UnpauseEndsHandover
	StopsAtOnce
	FlushedComeBack
	SaveForgetsWrites
	RewriteIsNoSync
	SiblingDiscardsDataAge
	VotesOnlyForMostData
	ElectionEpochForgotten
	LostElectionRepeated
	FailoverEndsPause
	HandoverNeedsFailure
	LinkedDataTooOld
	UnlinkedDataTooOld
	SlotlessDeclare
	SlotlessAccuse
	StaysDown
	RefusingNotSuspected
	SuspectsEarly
	PromotedDropsBacklog
	ReplicaNeedsReplicas
	PrimaryScriptsRefused
	OffsetOfRequest
	SnapshotOnlyStays
	StalePingAnswered

	// partition
	StaysWithReplaced
	MinorityServes
	ElectionOnce
	DownReplicaReads
	ReplacedKeepsSlots

	// pubsub
	PublishNotBroadcast
	PublishCountsAll
	ShardPublishStays
	ShardSubscribeAnywhere
	ShardSubscribersStay
	PublishInMultiStays
	ShardChannelsAsk
	ShardChannelsDown
	ChannelTagsIgnored
	ReplicaPublishStays
	ReplicaSendsChannelsOn
	UnsubscribeUnsaid
	ReplicaSubscribersStay
	StrangersPublish
	AllSubscribersGo
	PublishesTwice
	SPublishSkipsSiblings
	PatternsOnlyLocal
	ShardSubscribersForgotten
	ShardMessagesToAll
	MovedStaysCached
	MovedWithoutEvent
	SUnsubscribesOneSlot
	LostStaysCached
	ExpiredStaysCached
	FlushedStaysCached
	ReplicaStaysCached
	ScriptsUncached
	ReplicaWithoutEvents
	EventsEverywhere
	OwnChangesFirst
	UnsubscribedHear
	SubscribedTwice
	SubscribersRunAnything
	PatternOrChannel
	CountsWithoutPatterns
	ShardNumsubOfAll
	UnsubscribeEndsShard
	LongMessagesStay
	ResetKeepsSubscriptions
	ExpiredWithoutEvent
	FirstReadTracked
	ResyncStaysCached
	NoLoopNotInScripts
	CachingNoSticks
	FlushEndsTracking
	BrokenRedirectUnsaid
	BroadcastReachesOne
	RenewedStayCached
	ResetKeepsTracking
	NewPrimaryKeepsSubscribers
	ShardNumsubOneSlot
	PastExpiryWithoutEvent
	CachingOutlivesTracking
	FlushNamesNothing
	SUnsubscribeEndsAll
	ShardMessagesAsArrays
	EmptyMessagesStay
	OneSubscriberUnsubscribed
	MultiEndsCaching
	PatternsGetShardMessages
	UnlinkedSpublishCrashes
	GoneSubscribersCrash
	SmessageAsMessage
	KilledSubscriberCrashes

	// endpoints
	AnnouncePortIgnored
	HostnameNotSent
	EndpointIgnored
	ShardsIgnoreEndpoint
	OldPortFollowed
	BusPortNotAnnounced
	AnnounceIPIgnored
	HostnameNotSaved
	RestartKeepsPort
	HostnamesCut
	AskNamesIP
	EndpointReadOnce
	UnknownEndpointNamed
	UnknownEndpointAsText
	HostnameKeepsCache
	AnnouncedPortOnce
	PingsKeepAddress
	ClearedHostnameStays
	HostnamesUnfinished
	CommaWithoutHostname
	HostnameNotLoaded
	NodenamesCut
	ShardsEmptyHostname

	// atomic
	AtomicWithoutChanges
	AtomicShowsEarly
	AtomicCancelLeavesKeys
	AtomicWithoutEpoch
	AtomicKeepsSource
	AtomicWithoutScripts
	AtomicDropsTTL
	AtomicWithoutDeletions
	AtomicReplicasShowEarly
	AtomicOutlivesFlush
	AtomicLeavesLastSlot
	AtomicWithoutExpiries
	InheritedImportStays
	CancelledStaysHidden
	AtomicCountsTwice

	// limits
	EndlessLines
	ProtocolErrorUnsaid
	BrowsersAnswered
	SkipSticks
	QuitDropsReplies
	ReplicaLinksWrite
	BadOffsetCrashes

	// monitoring
	RedirectionsUncounted
	BusUncounted
	BusWithoutSum
	ReportsUncounted
	SaysStandalone
	ShardMessagesUncounted
	SentUncounted
	LinkAlwaysUp
	RedirectionsCountedApart
	PublishedUncounted

	// secure
	OnePortForAll
	BusAcceptsNoCertificate
	FirstKeyGuarded
	ShardChannelsFree
	ReadersWrite
	ScriptsUnguarded
	DeletedUsersStay
	ExecKeepsRights
	RightsAtLogin
	PatternsWithinRights
	WritersRead
	ResetKeepsUser
	RightsAfterRedirection
	Auth2WithoutUser
	ScriptedSlotsCrash
	ImportLostAtRestart

	count
)

var table = [count]Info{
	WrongPolynomial: {"wrong-crc-polynomial", "distribution",
		"computes slots with the wrong CRC16 polynomial (0x8005, not 0x1021)"},
	SecondHashTag: {"second-hash-tag", "distribution",
		"uses the second pair of braces as the hash tag if the first is empty, instead of hashing the whole key"},
	NoHashTag: {"hash-tag-ignored", "distribution", "ignores hash tags and hashes the whole key"},
	LastBrace: {"hash-tag-to-last-brace", "distribution",
		"ends a hash tag at the last } of the key, not at the first } after the {"},
	ExpiryNotReplicated: {"expiry-not-replicated", "distribution",
		"does not replicate the deletion of expired keys"},
	ReplicaShowsExpired: {"replica-shows-expired", "distribution",
		"returns expired keys on a replica until the primary deletes them"},
	LongKeysCut: {"long-keys-cut", "distribution", "hashes only the first 255 bytes of a key"},
	ReplicaCountsNothing: {"replica-counts-no-keys", "distribution",
		"answers 0 to COUNTKEYSINSLOT on a replica"},
	PromotedNeverExpires: {"promoted-never-expires", "distribution",
		"deletes expired keys only on access after it was promoted from replica to primary"},
	ScanEndsEarly: {"scan-ends-early", "distribution", "ends every SCAN after the first call"},
	RelativeExpiry: {"expiry-told-relative", "distribution",
		"replicates expiry as a relative time, not as an absolute one"},
	ExistsShowsExpired: {"exists-shows-expired", "distribution",
		"answers 1 to EXISTS for an expired key on a replica"},
	HidesFromPrimary: {"hides-from-primary", "distribution",
		"hides expired keys on a replica from the commands of its primary too"},
	LazyExpiryNotReplicated: {"expiry-on-access-stays-here", "distribution",
		"does not replicate the deletion of keys that expire on access"},
	RandomKeyShowsExpired: {"randomkey-shows-expired", "distribution", "returns expired keys from RANDOMKEY"},
	ScanShowsExpired:      {"scan-shows-expired", "distribution", "lists expired keys in SCAN and KEYS"},
	EvictedStay:           {"evicted-keys-stay-on-replicas", "distribution", "does not replicate evictions"},
	GetexReplicatedRelative: {"getex-told-relative", "distribution",
		"replicates the expiry set by GETEX as a relative time, not as an absolute one"},
	ReplicaEvicts: {"replica-evicts", "distribution", "evicts keys on a replica that its primary still has"},
	EvictsInHandover: {"evicts-while-handing-over", "distribution",
		"evicts keys during a manual failover, which the replica that takes over keeps"},
	FullSyncDropsExpiry: {"copies-live-on", "distribution",
		"ignores the expiry of keys in the snapshot from its primary"},
	StoresNotReplicated: {"stored-results-stay-here", "distribution",
		"does not replicate the keys that commands such as SINTERSTORE store"},
	SpopReplicatedVerbatim: {"spop-told-as-it-came", "distribution",
		"replicates SPOP unchanged, so that replicas remove other members"},
	XAddReplicatedVerbatim: {"xadd-told-without-id", "distribution",
		"replicates XADD without the generated ID, so that replicas generate other IDs"},
	GetdelNotReplicated: {"getdel-stays-here", "distribution",
		"does not replicate the deletion of a key by GETDEL"},
	ScriptReplicatesFirstWrite: {"script-tells-first-write", "distribution",
		"replicates only the first write of a script"},
	FailedScriptNotReplicated: {"failed-script-untold", "distribution",
		"does not replicate the writes of a script that fails later"},
	ExecReplicatedWithoutMulti: {"exec-told-in-pieces", "distribution",
		"replicates a transaction without MULTI and EXEC, so that replicas show parts of it"},
	PastExpiryNotReplicated: {"past-expiry-untold", "distribution",
		"does not replicate the deletion of a key by EXPIRE with a time in the past"},
	MPopNotReplicated: {"lmpop-stays-here", "distribution", "does not replicate LMPOP"},
	ReplacedKeepTTL: {"replaced-keep-ttl", "distribution",
		"keeps the TTL of a key whose value GETSET or MSET replaces"},
	IncrDropsTTL:   {"incr-drops-ttl", "distribution", "removes the TTL of a key at INCR"},
	RenameDropsTTL: {"rename-drops-ttl", "distribution", "removes the TTL of a key at RENAME"},
	CopyDropsTTL:   {"copy-drops-ttl", "distribution", "copies a key without its TTL"},
	EmptySetsStay:  {"empty-sets-stay", "distribution", "keeps an empty set after SREM removes its last member"},
	ExpiredStopsNX: {"expired-stops-nx", "distribution", "refuses SET NX if the key exists but has expired"},
	ScanEndsAtNoMatch: {"scan-ends-at-no-match", "distribution",
		"ends a SCAN at the first call that finds no matching key"},
	ScanTypeIgnored: {"scan-type-ignored", "distribution", "ignores the TYPE option of SCAN"},
	KeysInPatternSlot: {"keys-in-slot-of-pattern", "distribution",
		"searches only the slot of the hash tag in a KEYS pattern, even if the tag has wildcards"},
	MSetKeepsFirst: {"mset-keeps-first", "distribution",
		"keeps the first value, not the last, if MSET names a key twice"},
	KeepTTLNotReplicated: {"keepttl-untold", "distribution",
		"replicates SET KEEPTTL without KEEPTTL, so that the key loses its TTL on replicas"},
	VolatileEvictsAll: {"volatile-evicts-all", "distribution",
		"evicts keys without a TTL too under the volatile-* policies"},
	ScanCountsKeys: {"scan-counts-keys", "distribution",
		"uses a number of keys as the SCAN cursor, and skips keys if others are deleted during the scan"},
	EvictionNotSignalled: {"evicted-keys-untold", "distribution",
		"evicts keys without telling the clients that watch or cache them"},
	FloatsDropTTL: {"incrbyfloat-drops-ttl-on-replicas", "distribution",
		"replicates INCRBYFLOAT as SET without KEEPTTL, so that the key loses its TTL on replicas"},
	NoAckConsumerNotReplicated: {"noack-readers-stay-here", "distribution",
		"does not replicate the consumer that XREADGROUP NOACK creates"},
	DeliveredIDNotReplicated: {"delivered-id-untold", "distribution",
		"replicates the pending entries of a group without its last delivered ID, so that replicas deliver them again"},
	AutoclaimNotReplicated:    {"autoclaims-stay-here", "distribution", "does not replicate XAUTOCLAIM"},
	GetexPersistNotReplicated: {"getex-persist-untold", "distribution", "does not replicate GETEX PERSIST"},
	TTLShowsExpired: {"ttl-shows-expired", "distribution",
		"answers 0, not -2, to TTL for an expired key on a replica"},
	ScanEndsAtEmptied: {"scan-ends-at-emptied-slot", "distribution",
		"ends a SCAN if the keys of the slot that its cursor has reached were deleted"},
	DumpShowsExpired: {"dump-shows-expired", "distribution",
		"returns the value of an expired key from DUMP on a replica"},
	ObjectShowsExpired: {"object-shows-expired", "distribution",
		"answers OBJECT ENCODING for an expired key on a replica"},
	ReplicaExpires: {"replica-deletes-expired", "distribution",
		"deletes expired keys on a replica itself, so that it loses those whose TTL its primary renews"},
	LongScriptsInPart: {"long-scripts-in-part", "distribution",
		"replicates only the last writes of a script that runs for long"},
	DeliveryTimeNotReplicated: {"delivery-time-untold", "distribution",
		"does not replicate since when an entry of a stream is pending"},
	FieldFloatsLast: {"field-floats-last", "distribution",
		"drops the time to live of a hash field on replicas after HINCRBYFLOAT"},
	EmptySortStays: {"empty-sort-stays", "distribution",
		"deletes the target of an empty SORT STORE only on the primary"},
	LongestTTLGoes: {"longest-ttl-goes", "distribution",
		"evicts the keys with the longest time to live first with volatile-ttl"},
	HugeTTLWraps: {"huge-ttl-wraps", "distribution", "deletes a key whose time to live is too large"},
	SmoveOfKnownStays: {"smove-of-known-stays", "distribution",
		"does not replicate SMOVE of a member that the target already has"},
	PersistRevives:   {"persist-revives", "distribution", "lets PERSIST revive a key that has expired"},
	DelCountsAll:     {"del-counts-all", "basics", "counts missing keys too in the reply to DEL"},
	PasswordLogsOut:  {"password-logs-out", "basics", "logs out all clients when requirepass is set"},
	HelloResets:      {"hello-resets", "basics", "returns to RESP2 at HELLO without a version"},
	AskForMoved:      {"ask-for-moved", "redirection", "answers ASK instead of MOVED"},
	MovedWithoutPort: {"moved-without-port", "redirection", "omits the port in MOVED"},
	MovedToMyself:    {"moved-to-myself", "redirection", "names itself in MOVED, not the owner of the slot"},
	RedirectsNothing: {"serves-any-slot", "redirection", "serves keys in slots of other nodes"},
	ReadOnlyIgnored:  {"readonly-ignored", "redirection", "redirects reads on a replica despite READONLY"},
	ReadOnlySticks:   {"readonly-sticks", "redirection", "still serves reads on a replica after READWRITE"},
	ReadsUnasked:     {"replica-serves-unasked", "redirection", "serves reads on a replica without READONLY"},
	ReadOnlyWrites: {"readonly-keeps-writes", "redirection",
		"refuses writes on a replica after READONLY instead of answering MOVED"},
	NoOwnerNoError: {"unassigned-slot-served", "redirection",
		"serves slots without an owner instead of answering CLUSTERDOWN"},
	DownServes: {"serves-while-down", "redirection", "serves commands while cluster_state is fail"},
	CoverageIgnored: {"coverage-not-required", "redirection",
		"ignores cluster-require-full-coverage and stays up while slots have no owner"},
	DownReadsRefused: {"reads-when-down-refused", "redirection",
		"ignores cluster-allow-reads-when-down and refuses reads while the cluster is down"},
	ReadOnlyForAll:     {"readonly-for-all", "redirection", "applies the READONLY of one client to all clients"},
	ResetKeepsReadOnly: {"reset-keeps-readonly", "redirection", "keeps READONLY after RESET"},
	SubcommandsAnywhere: {"subcommands-anywhere", "redirection",
		"serves commands with a key after a subcommand, such as OBJECT ENCODING, for any slot"},
	BulkRedirects: {"redirections-in-bulk", "redirection",
		"sends MOVED and ASK as RESP3 bulk errors, which clients do not expect"},
	EmptyKeyAnywhere: {"empty-key-anywhere", "redirection",
		"serves the empty key although another node owns its slot"},
	GetKeysReturnsFirst: {"getkeys-first-alone", "redirection", "returns only the first key from COMMAND GETKEYS"},
	RESP3InName:         {"resp3-in-name-only", "redirection", "accepts HELLO 3 but keeps sending RESP2 types"},
	ReplicaFlushes:      {"replica-flushes", "redirection", "runs FLUSHALL on a replica"},
	StoreDistAnywhere:   {"storedist-anywhere", "redirection", "ignores the slot of the STOREDIST key"},
	MemoryUsageAnywhere: {"memory-usage-anywhere", "redirection", "serves MEMORY USAGE for any slot"},
	InfoWithoutKeys: {"command-info-without-keys", "redirection",
		"reports no key positions in COMMAND, so that clients cannot find the right node"},
	ReadsTakenForWrites: {"reads-taken-for-writes", "redirection",
		"treats PFCOUNT, SORT_RO, GEORADIUS_RO and BITFIELD_RO as writes and redirects them on a replica"},
	ReadOnlyAnywhere: {"readonly-anywhere", "redirection",
		"serves reads for slots of other shards on a replica after READONLY"},
	ExecInRESP2: {"exec-in-resp2", "redirection",
		"sends the replies of a transaction with RESP2 types to RESP3 clients"},
	MovedBehindErr: {"moved-behind-err", "redirection", "writes ERR before MOVED, so that clients do not follow it"},
	ValuesAreKeys: {"values-taken-for-keys", "redirection",
		"takes the values of MSET for keys too, and answers CROSSSLOT"},
	DownBeforeCrossSlot: {"down-before-crossslot", "redirection",
		"answers CLUSTERDOWN, not CROSSSLOT, for keys in different slots while the cluster is down"},
	RedirectsUnsilenced: {"redirections-despite-silence", "redirection",
		"sends MOVED and ASK despite CLIENT REPLY OFF"},
	ScriptsAreWrites: {"scripts-taken-for-writes", "redirection",
		"treats scripts and functions as writes, even with the no-writes flag, and redirects them on a replica"},
	GetKeysOmitsMigrateKeys: {"migrate-keys-untold", "redirection",
		"returns the empty key, not those after KEYS, from COMMAND GETKEYS for MIGRATE"},
	ScriptsWriteOnReplica: {"scripts-write-on-replica", "redirection",
		"lets scripts write on a replica after READONLY"},
	OrphansRedirect: {"replica-without-primary-redirects", "redirection",
		"redirects reads on a replica while its link to the primary is down"},
	ReplicasDownRefuse: {"replicas-refuse-when-down", "redirection",
		"ignores cluster-allow-reads-when-down on a replica"},
	NoCrossSlot:      {"no-crossslot", "multikey", "runs multi-key commands with keys in different slots"},
	ExecCrossesSlots: {"exec-crosses-slots", "multikey", "runs transactions with keys in different slots"},
	MovedKeepsMulti: {"moved-keeps-transaction", "multikey",
		"runs a transaction after redirecting one of its commands, instead of answering EXECABORT"},
	MovedKeyUnwatched: {"moved-key-unwatched", "multikey",
		"runs a transaction although MIGRATE has removed a watched key"},
	ScriptAnywhere: {"script-anywhere", "multikey", "runs scripts with keys in slots of other nodes"},
	WatchAnywhere:  {"watch-anywhere", "multikey", "accepts WATCH for keys in slots of other nodes"},
	FunctionsAnywhere: {"functions-anywhere", "multikey",
		"redirects EVAL, but runs EVALSHA and FCALL for any slot"},
	CountedKeysAnywhere: {"counted-keys-anywhere", "multikey",
		"ignores the slots of commands with a numkeys argument, such as ZUNIONSTORE"},
	ExecStays: {"exec-not-redirected", "multikey",
		"runs a transaction although its slot has moved to another node since the commands were queued"},
	RefusalKeepsMulti: {"refusal-keeps-transaction", "multikey",
		"runs a transaction after refusing one of its commands, instead of answering EXECABORT"},
	WatchOutlivesExec: {"watch-outlives-exec", "multikey", "keeps watching keys after EXEC"},
	KeywordKeysAnywhere: {"keyword-keys-anywhere", "multikey",
		"ignores the slots of commands with keys after a keyword, such as XREAD STREAMS"},
	SortReadsAnywhere: {"sort-reads-anywhere", "multikey",
		"accepts SORT BY patterns whose keys can be in other slots"},
	FunctionLoadNotReplicated: {"functions-stay-here", "multikey", "does not replicate FUNCTION LOAD"},
	WatchesFirst:              {"watches-first-key", "multikey", "watches only the first key of WATCH"},
	ExecIgnoresOpen: {"exec-ignores-open-slots", "multikey",
		"runs a transaction on keys that have been migrated as if they were missing, instead of answering ASK"},
	ExecWritesOnReplica: {"exec-writes-on-replica", "multikey",
		"runs queued writes after it became a replica, if the client sent READONLY"},
	WaitsForFirst:  {"waits-for-first-key", "multikey", "blocks a client on only the first of its keys"},
	TwoKeysChecked: {"two-keys-checked", "multikey", "checks the slots of only the first two keys"},
	WritersTrusted: {"scripts-only-read", "multikey",
		"runs scripts with a shebang on a replica even without the no-writes flag"},
	ReplicaReadsNoStreams: {"replica-reads-no-streams", "multikey",
		"redirects XREAD on a replica despite READONLY"},
	ExecWhileDown: {"exec-while-down", "multikey",
		"runs a transaction although the cluster went down after the commands were queued"},
	ScriptsWriteWhileDown: {"scripts-write-while-down", "multikey",
		"lets scripts write while the cluster is down and serves only reads"},
	FlushUnwatched: {"flushed-keys-unwatched", "multikey",
		"runs a transaction although FLUSHALL has deleted a watched key"},
	FunctionsNotCopied: {"functions-not-copied", "multikey",
		"omits functions from the full resync of a replica"},
	DeclaredSlotForAll: {"scripts-use-declared-slot", "multikey",
		"looks up every key of a script in the slot of its declared keys"},
	FunctionDeleteNotReplicated: {"functions-deleted-here", "multikey", "does not replicate FUNCTION DELETE"},
	ReplicaDoesNotUnblock: {"replica-wakes-nobody", "multikey",
		"does not unblock clients on a replica when its primary writes their key"},
	PersistUnwatched: {"persisted-keys-unwatched", "multikey",
		"runs a transaction although PERSIST has changed a watched key"},
	UnwatchIgnored: {"unwatch-ignored", "multikey", "keeps watching keys after UNWATCH"},
	OwnWritesUnwatched: {"own-writes-unwatched", "multikey",
		"runs a transaction although the client itself has changed a watched key"},
	ExecStopsAtError: {"exec-stops-at-error", "multikey",
		"stops a transaction at the first command that fails"},
	ResetKeepsMulti:  {"reset-keeps-transaction", "multikey", "keeps queueing commands after RESET"},
	TransactionsWait: {"transactions-wait", "multikey", "blocks on a list inside a transaction"},
	LostUnwatched: {"lost-keys-unwatched", "multikey",
		"runs a transaction although another node has claimed the slot of a watched key"},
	DiscardKeepsWatch: {"discard-keeps-watch", "multikey", "keeps watching keys after DISCARD"},
	BrokenExecGoesOn: {"broken-exec-goes-on", "multikey",
		"keeps queueing commands after a watched key has aborted EXEC"},
	SameValueUnwatched: {"same-value-unwatched", "multikey",
		"runs a transaction although a watched key was set again to the same value"},
	WatchInMulti:           {"watch-in-multi", "multikey", "accepts WATCH inside a transaction"},
	NestedMultiClearsQueue: {"multi-begins-anew", "multikey", "clears the queued commands at a nested MULTI"},
	DigestsAsWritten: {"digests-as-written", "multikey",
		"does not find a script by its SHA1 digest in upper case"},
	TimeGoesOnInScripts: {"time-goes-on-in-scripts", "multikey", "lets keys expire while a script runs"},
	ScriptFlushKeeps:    {"script-flush-keeps", "multikey", "keeps scripts after SCRIPT FLUSH"},
	LastWaiterFirst:     {"last-waiter-first", "multikey", "serves the client first that blocked last"},
	WaitersServedInExec: {"waiters-served-in-exec", "multikey",
		"serves blocked clients in the middle of a transaction"},
	LastKeyFirst: {"last-key-first", "multikey",
		"pops from the last non-empty list of BLPOP, not from the first"},
	OtherTypeEndsWait: {"other-type-ends-wait", "multikey",
		"answers WRONGTYPE to a client blocked on a list when its key gets a value of another type"},
	UnblockErrorIgnored: {"unblock-error-ignored", "multikey", "treats CLIENT UNBLOCK ERROR like a timeout"},
	BlockTimeoutRestarts: {"wait-begins-anew", "multikey",
		"restarts the timeout of a blocked client whenever its key changes"},
	WatchedInOneSlot: {"watched-in-one-slot", "multikey",
		"looks for expired watched keys only in the slot of the transaction"},
	ReplicatedUnwatched: {"replicated-writes-unwatched", "multikey",
		"runs a transaction on a replica although its primary has changed a watched key"},
	OneScriptStopsAll: {"one-script-stops-all", "multikey",
		"executes no commands of scripts any more after a script has used keys of two slots in one command"},
	ScriptsUnwatched: {"script-writes-unwatched", "multikey",
		"runs a transaction although a script has changed a watched key"},
	RenamedUnwatched: {"renamed-over-unwatched", "multikey",
		"runs a transaction although RENAME has overwritten a watched key"},
	DestroyedGroupWaits: {"destroyed-group-waits", "multikey",
		"keeps clients blocked in XREADGROUP after XGROUP DESTROY"},
	WaitsWholeSeconds: {"waits-whole-seconds", "multikey",
		"truncates the timeout of blocking commands to seconds, so that less than one second means forever"},
	ScriptsDoNotUnblock: {"scripts-wake-nobody", "multikey",
		"does not unblock clients when a script writes their key"},
	ReadingScriptsWrite:  {"eval-ro-writes", "multikey", "lets EVAL_RO scripts write"},
	ScriptsWriteWhenFull: {"scripts-write-when-full", "multikey", "lets scripts write beyond maxmemory"},
	EmptiedStreamsAnswer: {"emptied-streams-answer", "multikey",
		"answers XREAD BLOCK immediately without entries if all newer ones were deleted"},
	DeletedStreamWaits: {"deleted-stream-waits", "multikey",
		"keeps clients blocked in XREADGROUP after their stream was deleted"},
	DollarMovesOn: {"dollar-moves-on", "multikey",
		"looks up the $ of XREAD BLOCK again when an entry arrives, and so never returns it"},
	BlockedForgetNoAck: {"blocked-readers-forget-noack", "multikey",
		"ignores the NOACK option of XREADGROUP if the client had to wait"},
	FunctionFlushNotReplicated: {"functions-flushed-here", "multikey",
		"does not replicate FUNCTION FLUSH and FUNCTION RESTORE"},
	BlockedForgetCount: {"blocked-poppers-forget-count", "multikey",
		"ignores the COUNT option of BLMPOP and BZMPOP if the client had to wait"},
	BlockedForgetEnd: {"blocked-movers-forget-end", "multikey",
		"pushes to the left by BLMOVE if the client had to wait, whatever it asked for"},
	ResetKeepsWatch: {"reset-keeps-watch", "multikey", "keeps watching keys after RESET"},
	BlockedReadersRedirected: {"blocked-readers-redirected", "multikey",
		"redirects clients on a replica that wait in XREAD BLOCK, despite READONLY"},
	SortStoresAnywhere: {"sort-stores-anywhere", "multikey", "ignores the slot of the key that SORT STORE writes"},
	ExpiredUnwatched:   {"expired-keys-unwatched", "multikey", "runs a transaction although a watched key has expired"},
	AbortKeepsWatch:    {"execabort-keeps-watch", "multikey", "keeps watching keys after EXECABORT"},
	MovedExecStaysOpen: {"redirected-exec-stays-open", "multikey",
		"keeps queueing commands after it has redirected EXEC"},
	ScriptsCrossSlots: {"scripts-cross-slots", "multikey",
		"lets scripts with a shebang use keys in different slots without the allow-cross-slot-keys flag"},
	CrossSlotFlagIgnored: {"cross-slot-flag-ignored", "multikey",
		"ignores the allow-cross-slot-keys flag of scripts and refuses keys in different slots"},
	WaitedMoveReversed: {"waited-move-reversed", "multikey",
		"tells replicas of a BLMOVE that has waited as if it were RPOPLPUSH"},
	WatchForgetsChanges: {"watch-forgets-changes", "multikey",
		"forgets at WATCH that a key watched before has changed"},
	OwnEntriesWait: {"own-entries-wait", "multikey",
		"lets XREADGROUP BLOCK wait although it asks for pending entries"},
	FlushForgetsFunctions: {"flush-forgets-functions", "multikey", "deletes functions at FLUSHALL"},
	ScriptsGetResp3: {"scripts-get-resp3", "multikey",
		"gives scripts the replies of the protocol that the client uses"},
	AskingSticks: {"asking-sticks", "migration", "keeps the ASKING flag after the next command"},
	AskingIgnored: {"asking-ignored", "migration",
		"ignores ASKING and redirects clients from an importing slot to its owner"},
	AskingLostInMulti: {"asking-lost-in-multi", "migration", "clears the ASKING flag at MULTI, not at EXEC"},
	ImportWithoutAsking: {"import-without-asking", "migration",
		"serves keys of an importing slot without ASKING"},
	AskForPresent: {"ask-for-present-key", "migration",
		"answers ASK for keys of a migrating slot that it still has"},
	NoAsk: {"no-ask", "migration",
		"treats migrated keys of a migrating slot as missing instead of answering ASK"},
	NoTryAgain: {"no-tryagain", "migration",
		"does not answer TRYAGAIN if some keys are missing: the source answers ASK, the target runs the command"},
	SetSlotLeavesKeys: {"setslot-leaves-keys", "migration",
		"accepts SETSLOT NODE for another node while it still has keys in the slot"},
	StableIgnored: {"setslot-stable-ignored", "migration", "ignores SETSLOT STABLE"},
	ImportWithoutEpoch: {"import-without-epoch", "migration",
		"imports a slot at SETSLOT NODE without a new config epoch, so that other nodes can ignore its claim"},
	ImportStaysOpen: {"import-stays-open", "migration",
		"still shows a slot as importing after becoming its owner"},
	OpenSlotsForgotten: {"open-slots-forgotten", "migration",
		"omits migrating and importing slots from nodes.conf"},
	MigrateDropsTTL:    {"migrate-drops-ttl", "migration", "migrates keys without their TTL"},
	MigrateKeepsSource: {"migrate-keeps-source", "migration", "keeps migrated keys on the source"},
	MigrateLosesKeys: {"migrate-loses-keys", "migration",
		"deletes keys on the source although the target did not acknowledge them"},
	MigrateCopyDeletes: {"migrate-copy-deletes", "migration",
		"ignores the COPY option of MIGRATE and deletes the keys on the source"},
	MigrateNeverReplaces: {"migrate-ignores-replace", "migration", "ignores the REPLACE option of MIGRATE"},
	MigrateReplaces: {"migrate-overwrites", "migration",
		"overwrites keys on the target without the REPLACE option of MIGRATE"},
	MigrateLeavesOne: {"migrate-leaves-one", "migration",
		"keeps a migrated key on the source if another key of the same MIGRATE is missing"},
	MigrateNoKeyOK: {"migrate-nokey-ok", "migration",
		"answers OK instead of NOKEY if all keys of MIGRATE are missing"},
	RestoreTakesDamaged: {"restore-takes-damaged", "migration",
		"accepts RESTORE payloads with a wrong checksum"},
	DumpDamaged: {"dump-wrong-checksum", "migration", "returns DUMP payloads with a wrong checksum"},
	CountsAllKeys: {"countkeysinslot-counts-all", "migration",
		"counts the keys of all slots at COUNTKEYSINSLOT"},
	ListsTooMany: {"getkeysinslot-unlimited", "migration",
		"ignores the count of GETKEYSINSLOT and lists all keys of the slot"},
	WaitsForever: {"blocked-not-redirected", "migration",
		"keeps clients blocked on keys whose slot has moved, instead of answering MOVED"},
	AskingForAll: {"asking-for-all", "migration",
		"applies the ASKING of one client to the next command of any client"},
	ErrorsKeepAsking: {"errors-keep-asking", "migration", "keeps the ASKING flag after a command that fails"},
	AskingAlone: {"asking-lost-in-pipeline", "migration",
		"loses the ASKING flag if the next command is in the same pipeline"},
	SameKeyIsSeveral: {"same-key-is-several", "migration",
		"counts a key that is named twice as two keys, and answers TRYAGAIN if it is missing"},
	SetSlotBumpsAll: {"setslot-bumps-all", "migration",
		"takes a new config epoch at SETSLOT NODE without importing the slot"},
	OneOpenSlot:   {"one-slot-at-a-time", "migration", "forgets the open slot when SETSLOT opens another one"},
	LastSlotStays: {"last-slot-stays", "migration", "refuses SETSLOT for slot 16383"},
	AddSlotsLeavesImport: {"addslots-leaves-import", "migration",
		"still shows a slot as importing after ADDSLOTS has assigned it"},
	BlockedTwice: {"blocked-redirected-twice", "migration",
		"redirects a blocked client twice when the slot of its key moves"},
	MigrateWaits: {"migrate-without-timeout", "migration", "ignores the timeout of MIGRATE"},
	ReplicaOfRoleStays: {"open-slots-outlive-role", "migration",
		"still shows migrating and importing slots after becoming a replica"},
	ReplaceKeepsTTL: {"replace-keeps-ttl", "migration",
		"keeps the TTL of a key that RESTORE REPLACE overwrites"},
	DeadConnectionKept: {"dead-connection-kept", "migration",
		"answers IOERR if the cached connection of an earlier MIGRATE has closed"},
	WritesToMoving: {"writes-to-moving-keys", "migration",
		"accepts writes to keys while MIGRATE sends them, and loses these writes"},
	RepliesInOnePiece: {"replies-in-one-piece", "migration",
		"treats a partial reply from the target of MIGRATE as an invalid one"},
	ImportKeptSilent: {"import-kept-silent", "migration",
		"does not broadcast that it has imported a slot: others learn it from its next ping"},
	ImportAlwaysBumps: {"import-always-bumps", "migration",
		"takes a new config epoch for every imported slot although it already has the greatest"},
	ScriptsForgetAsking: {"scripts-forget-asking", "migration", "ignores ASKING for the commands of a script"},
	ImportersWaitNot: {"importers-do-not-wait", "migration",
		"redirects clients that are blocked on keys of an importing slot"},
	PreambleIgnored: {"migrate-trusts-refused", "migration",
		"deletes keys that the target restored after it had refused AUTH or SELECT"},
	ImportedStays: {"imported-keys-stay", "migration",
		"redirects MIGRATE for keys of an importing slot, so that they cannot be moved back"},
	RestoresExpired: {"restores-expired", "migration", "restores keys that have already expired"},
	OnlyListsSentOn: {"only-lists-sent-on", "migration",
		"redirects blocked clients after their slot has moved only if they wait for a list"},
	BlockedPopsNotReplicated: {"waiters-take-here-alone", "migration", "does not replicate what blocked clients pop"},
	DiscardKeepsAsking:       {"discard-keeps-asking", "migration", "keeps the ASKING flag after DISCARD"},
	MigrateCopyDeletesOnReplicas: {"copy-deletes-at-replicas", "migration",
		"deletes the keys of MIGRATE COPY on its replicas"},
	AskKeepsMulti: {"ask-keeps-transaction", "migration",
		"runs a transaction after answering ASK to one of its commands"},
	FirstTargetStays: {"first-target-stays", "migration",
		"keeps the first target of a migrating slot when SETSLOT MIGRATING names another"},
	ExpiredIsThere: {"expired-counts-as-there", "migration",
		"serves expired keys of a migrating slot until they are deleted, instead of answering ASK"},
	RestoreDoesNotUnblock: {"restored-keys-wake-nobody", "migration",
		"does not unblock clients when RESTORE creates their key"},
	RestoreReplicatedRelative: {"restore-told-relative", "migration",
		"replicates the expiry set by RESTORE as a relative time, not as an absolute one"},
	AllWaitersGo: {"all-waiters-go", "migration", "redirects all blocked clients when one slot moves"},
	GroupReadersWaitOn: {"group-readers-wait-on", "migration",
		"keeps clients blocked in XREADGROUP after the slot of the stream has moved"},
	GoneClientsTake: {"gone-clients-take", "migration",
		"pops an element for a blocked client that has disconnected, and so loses it"},
	PauseIgnored: {"client-pause-ignored", "migration", "accepts writes after CLIENT PAUSE"},
	LMoveDoesNotUnblock: {"moved-on-wakes-nobody", "migration",
		"does not unblock clients when BLMOVE or LMOVE pushes to their key"},
	SetNodeCloses: {"setslot-node-closes", "migration",
		"ends the migrating state of a slot at SETSLOT NODE although it still has keys"},
	ImportEndsAtFailover: {"import-ends-at-failover", "migration",
		"stops importing a slot when a replica of the source takes over"},
	MigratingStaysOpen: {"migrating-stays-open", "migration",
		"still shows a slot as migrating after SETSLOT NODE has assigned it to another node"},
	LastSlotUnlisted: {"last-slot-unlisted", "migration",
		"refuses GETKEYSINSLOT and COUNTKEYSINSLOT for slot 16383"},
	MovedStayAtReplicas: {"moved-keys-stay-on-replicas", "migration",
		"does not replicate the deletion of migrated keys"},
	MovedReturn: {"moved-keys-return", "migration",
		"does not write the deletion of migrated keys to its append-only file"},
	GiverStaysPrimary: {"giver-stays-primary", "migration",
		"stays a primary without slots after SETSLOT NODE has assigned its last slot to another node"},
	MovesWholeSeconds: {"moves-whole-seconds", "migration", "rounds the TTL of migrated keys up to seconds"},
	LongListsCut:      {"long-lists-cut", "migration", "dumps and migrates only the first 4096 elements of a list"},
	GroupsStayBehind: {"groups-stay-behind", "migration",
		"dumps and migrates streams without their consumer groups"},
	FieldTimesStay: {"field-times-stay-behind", "migration",
		"dumps and migrates hashes without the TTL of their fields"},
	AbsTTLIgnored: {"absttl-ignored", "migration", "ignores the ABSTTL option of RESTORE"},
	ImportCountsFromOwn: {"import-counts-from-own", "migration",
		"takes its own config epoch plus one for an imported slot, even if others have greater ones"},
	MigrateCountsAnswers: {"migrate-counts-answers", "migration",
		"deletes as many keys as the target of MIGRATE has accepted, but the first ones, even if the target " +
			"refused them"},
	ForgottenStayTarget: {"forgotten-stay-target", "migration",
		"still shows a slot as migrating to a node after CLUSTER FORGET"},
	MigratedStayListed: {"migrated-keys-stay-listed", "migration", "still lists migrated keys at GETKEYSINSLOT"},
	MigratingRefusesWrites: {"migrating-refuses-writes", "migration",
		"answers TRYAGAIN to writes to keys of a migrating slot that it still has"},
	WaitersOutliveRole: {"waiters-outlive-role", "migration",
		"keeps clients blocked after becoming a replica, so that they pop what its new primary pushes"},
	FirstTTLMoves: {"migrate-keeps-first-ttl", "migration", "migrates only the first of several keys with its TTL"},
	MissingTakesNext: {"missing-key-takes-next", "migration",
		"stores the value that follows a missing key of MIGRATE under the name of that key"},
	OpenSlotsUnseen: {"nodes-without-open-slots", "migration",
		"omits migrating and importing slots from CLUSTER NODES"},
	ImportsForgotten: {"imports-forgotten", "migration",
		"omits importing slots from nodes.conf, but not migrating ones"},
	SetSlotClosesOthers: {"setslot-closes-others", "migration",
		"closes all slots that migrate to a node, when one of them is assigned to it"},
	PauseForgetsAsking: {"pause-forgets-asking", "migration",
		"forgets ASKING when the next request has to wait for the end of a pause"},
	RestoreKeepsOld: {"restore-keeps-old", "migration",
		"keeps the old value at RESTORE with REPLACE if the new one has expired"},
	PromotionUnblocks:  {"promotion-unblocks", "migration", "disconnects blocked clients when a replica takes over"},
	ExecWhileMigrating: {"exec-while-migrating", "migration", "executes a transaction whose key is being migrated"},
	ScriptRecreatesMoved: {"script-recreates-moved", "migration",
		"lets a script create a key again that has moved to the target"},
	RestoresAnywhere: {"restores-anywhere", "migration", "accepts RESTORE-ASKING in slots that it does not import"},
	ReadOnlyGetsNil: {"readonly-gets-nil", "migration",
		"answers clients that have sent READONLY with null instead of ASK"},
	MovingNeverExpire: {"moving-never-expire", "migration",
		"deletes expired keys of a migrating slot only when they are read"},
	SlotsWithoutReplicas: {"slots-without-replicas", "setup", "omits replicas from CLUSTER SLOTS"},
	SlotsMergeGaps: {"slots-merge-gaps", "setup",
		"merges slot ranges of a node in CLUSTER SLOTS across slots that it does not own"},
	SlotsListFailed:    {"slots-list-failed", "setup", "lists failed replicas in CLUSTER SLOTS"},
	SlotsListBlank:     {"slots-list-blank", "setup", "lists replicas in CLUSTER SLOTS that have no data yet"},
	ShardsAllOnline:    {"shards-all-online", "setup", "reports every node as online in CLUSTER SHARDS"},
	NodesWithoutMyself: {"nodes-without-myself", "setup", "omits the myself flag from CLUSTER NODES"},
	SuspectsAsFailed: {"pfail-shown-as-fail", "setup",
		"shows fail instead of fail? for suspected nodes in CLUSTER NODES"},
	InfoCountsFailed: {"slots-ok-counts-failed", "setup", "counts slots of failed nodes in cluster_slots_ok"},
	EmptyPrimariesCount: {"size-counts-empty-primaries", "setup",
		"counts primaries without slots in cluster_size, and so in the majority"},
	ForgetsForget: {"forget-not-remembered", "setup",
		"lets gossip add a node again immediately after CLUSTER FORGET"},
	ForgetsOwnPrimary: {"forget-takes-primary", "setup",
		"accepts CLUSTER FORGET for its own primary on a replica"},
	SoftResetIsHard: {"reset-soft-is-hard", "setup",
		"takes a new node ID and epoch 0 at CLUSTER RESET SOFT too"},
	HardResetKeepsID: {"reset-hard-keeps-id", "setup", "keeps its node ID at CLUSTER RESET HARD"},
	ResetKeepsEpochs: {"reset-hard-keeps-epochs", "setup", "keeps its epochs at CLUSTER RESET HARD"},
	ResetKeepsData:   {"reset-keeps-data", "setup", "keeps the keys of a replica at CLUSTER RESET"},
	ReplicaOfReplica: {"replica-of-replica", "setup",
		"accepts CLUSTER REPLICATE for a node that is itself a replica"},
	ReplicateWithSlots: {"replicate-with-slots", "setup", "accepts CLUSTER REPLICATE although it owns slots"},
	AddSlotsHalf: {"addslots-takes-half", "setup",
		"assigns the slots before the first invalid one at CLUSTER ADDSLOTS, instead of none"},
	ForgetsSlotsOnRestart: {"nodes-conf-without-slots", "setup", "writes nodes.conf without slots"},
	ForgetsEpochs:         {"nodes-conf-without-epochs", "setup", "writes config epoch 0 for every node to nodes.conf"},
	NoVars: {"nodes-conf-without-vars", "setup",
		"writes nodes.conf without the vars line (currentEpoch and lastVoteEpoch)"},
	SavesOnce: {"nodes-conf-not-updated", "setup", "stops updating nodes.conf once it knows another node"},
	PongInSeconds: {"pong-in-seconds", "setup",
		"shows ping-sent and pong-recv in CLUSTER NODES in seconds, not in milliseconds"},
	AlwaysConnected: {"always-connected", "setup", "shows every link as connected in CLUSTER NODES"},
	ReplicaEpochOwn: {"replica-epoch-own", "setup",
		"shows the config epoch of a replica itself, not that of its primary"},
	ReplicasDisconnected: {"replicas-disconnected", "setup",
		"shows every link as disconnected in CLUSTER REPLICAS"},
	ShardsWithoutOffset: {"shards-without-offset", "setup",
		"shows replication offset 0 for every node in CLUSTER SHARDS"},
	ReplicatesOnce: {"replicates-once", "setup", "ignores CLUSTER REPLICATE if it is already a replica"},
	SavesNothing: {"saveconfig-saves-nothing", "setup",
		"answers OK to CLUSTER SAVECONFIG without writing nodes.conf"},
	BusPortGuessed: {"bus-port-guessed", "setup",
		"assumes after a restart that the bus port of other nodes is their port plus 10000"},
	TopologyCached: {"topology-cached", "setup",
		"caches its first replies to CLUSTER SLOTS and CLUSTER SHARDS forever"},
	ReplicateWithKeys: {"replicate-with-keys", "setup",
		"accepts CLUSTER REPLICATE although it has keys, if it owns no slots"},
	LoadsForever: {"loads-without-expiry", "setup", "ignores the expiry of keys that it loads from disk"},
	ForgottenKeepsSlots: {"forgotten-keeps-slots", "setup",
		"still redirects clients to a node after CLUSTER FORGET"},
	ResetKeepsForgotten: {"reset-keeps-forgotten", "setup",
		"keeps the list of forgotten nodes at CLUSTER RESET"},
	BusPortDefault: {"bus-port-default", "setup",
		"adds 1000, not 10000, to the port of CLUSTER MEET to get the bus port"},
	FileInOneSlot: {"file-loads-one-slot", "setup",
		"puts all keys of a transaction into the slot of the first key when it loads its append-only file"},
	HandshakesSaved: {"handshakes-saved", "setup",
		"saves nodes in handshake to nodes.conf with their temporary IDs"},
	MeetBusPortIgnored: {"meet-ignores-bus-port", "setup", "ignores the bus port of CLUSTER MEET"},
	ForgetLeavesReplicas: {"forget-leaves-replicas", "setup",
		"still shows a forgotten node as the primary of its replicas"},
	RoleNotSaved: {"replicate-not-saved", "setup",
		"does not save its new primary to nodes.conf after CLUSTER REPLICATE"},
	SavesLate: {"saves-late", "setup", "replies before it writes nodes.conf"},
	PingSentStays: {"ping-sent-stays", "setup",
		"shows a ping-sent time in CLUSTER NODES after the node has answered, instead of 0"},
	MeetsTwice: {"meets-twice", "setup", "starts another handshake at each CLUSTER MEET for the same address"},
	LongIDs: {"long-ids-taken", "setup",
		"accepts node IDs that are too long, and uses their first 40 characters"},
	OldFileOneShard: {"old-file-one-shard", "setup",
		"puts all nodes of a nodes.conf without shard IDs into one shard"},
	ShardsWithoutEmpty: {"shards-without-empty", "setup", "omits primaries without slots from CLUSTER SHARDS"},
	OwnBusPortGuessed: {"own-bus-port-guessed", "setup",
		"ignores cluster-port and announces its port plus 10000 as its bus port"},
	ForgottenReturnsByGossip: {"told-to-forget-forgets-once", "setup",
		"lets gossip add a node again that another node told it to forget"},
	OldFileClaims: {"restart-claims-anew", "setup",
		"takes a new config epoch at startup, and so takes back slots that were taken over"},
	ImportsDropped: {"restart-drops-imports", "setup", "deletes the keys of importing slots at startup"},
	StrayTaken: {"restart-takes-strays", "setup",
		"claims the slots of all keys that it loads at startup, even if other nodes own them"},
	FileExpiryRelative: {"file-expiry-relative", "setup",
		"writes expiry to its append-only file as a relative time, not as an absolute one"},
	FunctionsNotSaved:  {"functions-not-saved", "setup", "loses its functions at a restart"},
	FlushSlotsWithKeys: {"flushslots-with-keys", "setup", "accepts CLUSTER FLUSHSLOTS although it has keys"},
	RangeWithoutLast: {"delslotsrange-without-last", "setup",
		"keeps the last slot of a range at CLUSTER DELSLOTSRANGE"},
	AskedNamedFirst: {"asked-named-as-primary", "setup",
		"lists itself before its primary in CLUSTER SLOTS on a replica"},
	FileOrderMatters: {"file-order-matters", "setup",
		"loses the primary of replicas that come before it in nodes.conf"},
	RewriteLosesWrites: {"rewrite-loses-writes", "setup",
		"omits writes from its append-only file that arrive during a rewrite"},
	RestartTakesEpoch: {"restart-takes-epoch", "setup",
		"takes the config epoch of its primary as its own when it restarts as a replica"},
	ForgottenStayOut: {"forgotten-stay-out", "setup",
		"refuses a forgotten node even after CLUSTER MEET"},
	MeetsOneAtATime: {"meets-one-at-a-time", "setup",
		"ignores CLUSTER MEET while it waits for the answer of another node with the same IP address"},
	BusPortUnchecked: {"bus-port-unchecked", "setup", "accepts CLUSTER MEET with a port that has no bus port"},
	ForgottenOnce: {"forgotten-once", "setup",
		"ignores CLUSTER FORGET of a node that was forgotten before and has joined again"},
	ForgottenCountAsUp: {"forgotten-count-as-up", "setup",
		"reports cluster_state ok after CLUSTER FORGET of a primary with slots"},
	NoOneKeepsKeys: {"no-one-keeps-keys", "setup", "keeps the keys of its old primary after CLUSTER REPLICATE NO ONE"},
	NoOneEmptiesPrimary: {"no-one-empties-primary", "setup",
		"deletes the keys of a primary that is sent CLUSTER REPLICATE NO ONE"},
	EpochZeroRefused: {"epoch-zero-refused", "setup", "refuses CLUSTER SET-CONFIG-EPOCH 0"},
	ShardNotSaved:    {"shard-not-saved", "setup", "has another shard id after a restart"},
	EpochSetLate: {"epoch-set-late", "setup",
		"accepts CLUSTER SET-CONFIG-EPOCH although it knows other nodes or has a config epoch"},
	NewAddressNotSaved: {"new-address-not-saved", "setup",
		"does not write nodes.conf when another node has a new address"},
	ShardSlotsAsText: {"shard-slots-as-text", "setup",
		"writes the slots of CLUSTER SHARDS as strings, not as integers"},
	ShardsFlat: {"shards-flat-in-resp3", "setup",
		"answers CLUSTER SHARDS with arrays, not with maps, to RESP3 clients"},
	LinksOneWay: {"links-one-way", "setup",
		"lists only its own links in CLUSTER LINKS, not those that other nodes have opened"},
	HandshakesNeverEnd: {"handshakes-never-end", "setup",
		"never gives up a handshake with an address where nobody answers"},
	StraysUnmarked: {"restart-ignores-strays", "setup",
		"does not show a slot as importing at startup if it has keys in it that another node owns"},
	EpochSetAlone: {"epoch-set-alone", "setup",
		"leaves the current epoch as it was at SET-CONFIG-EPOCH, so that later epochs are too low"},
	AnnouncesStoredIP: {"announces-stored-ip", "setup",
		"announces the IP address of its nodes.conf after it has moved to another one"},
	ResetWithKeys: {"reset-with-keys", "setup", "accepts CLUSTER RESET with keys if it has no slots"},
	FailedHidesShard: {"failed-hides-shard", "setup",
		"shows no slots in CLUSTER SHARDS for a shard whose first primary has lost them"},
	StaleClaimWins: {"stale-claim-accepted", "bus", "accepts claims to slots with an old config epoch"},
	ClaimsIgnored:  {"newer-claim-ignored", "bus", "ignores claims to its slots with a greater config epoch"},
	ReplicaClaims: {"replica-claims-slots", "bus",
		"treats the slots in the header of a replica as a claim by the replica"},
	LostAddressLearned: {"lost-address-learned", "bus", "adds a node whose address is unknown to the node that names it"},
	UpdateWithGivenUp: {"update-with-given-up", "bus",
		"sends an UPDATE that names slots which their owner has given up"},
	QuietOwnerLoses: {"quiet-owner-loses-slots", "bus", "unassigns a slot when its owner stops claiming it"},
	StrayKeysStay:   {"stray-keys-stay", "bus", "keeps the keys of a slot that another node has claimed"},
	UpdateIgnored:   {"update-ignored", "bus", "ignores UPDATE messages"},
	UpdateNotSent: {"update-not-sent", "bus",
		"does not send UPDATE to a node that claims slots with an old config epoch"},
	EpochNotLearned: {"current-epoch-not-learned", "bus",
		"does not adopt a greater currentEpoch from other nodes"},
	CollisionWrongNode: {"collision-bumps-greater-id", "bus",
		"takes a new config epoch in a collision if its node ID is the greater one, not the lesser"},
	CollisionIgnored: {"collision-ignored", "bus",
		"keeps its config epoch although another primary has the same"},
	StrangersJoin: {"strangers-join", "bus", "adds unknown nodes that send PING without MEET"},
	NoGossip:      {"no-gossip", "bus", "sends no gossip in its pings and pongs"},
	FailWithoutMajority: {"fail-without-majority", "bus",
		"marks a node as failed as soon as it suspects the node itself"},
	FailNotBroadcast:       {"fail-not-told", "bus", "does not broadcast FAIL when a majority agrees"},
	FailIgnored:            {"fail-ignored", "bus", "ignores FAIL messages"},
	FailAboutMyself:        {"fail-about-myself", "bus", "accepts a FAIL message about itself"},
	ReplicasAccuse:         {"replicas-accuse", "bus", "counts failure reports of replicas"},
	AccusationsStay:        {"accusations-stay", "bus", "counts failure reports that were withdrawn"},
	AccusationsNeverExpire: {"accusations-never-expire", "bus", "counts expired failure reports"},
	VoteTwice:              {"vote-twice-in-epoch", "bus", "votes more than once in an epoch"},
	VoteAgain: {"vote-twice-about-primary", "bus",
		"votes for two replicas of the same primary within two node timeouts"},
	VoteNotSaved:      {"vote-not-saved", "bus", "does not save its vote to nodes.conf"},
	VoteInOldEpoch:    {"vote-in-old-epoch", "bus", "votes for a replica that asks with an old epoch"},
	VoteAgainstLiving: {"vote-against-living", "bus", "votes for a replica whose primary has not failed"},
	VoteForOutdated: {"vote-for-outdated", "bus",
		"votes for a replica that claims slots with an older config epoch than their owner"},
	EmptyVotes:         {"vote-without-slots", "bus", "votes although it is a replica or owns no slots"},
	NeverVotes:         {"never-votes", "bus", "ignores requests for votes"},
	ForeignVotesCount:  {"votes-of-anybody", "bus", "counts votes of nodes that may not vote"},
	ShortEpochs:        {"epochs-of-32-bits", "bus", "truncates the config epochs of other nodes to 32 bits"},
	UpdateWithoutSlots: {"update-without-slots", "bus", "sends UPDATE messages without slots"},
	OldVotesCount:      {"old-votes-count", "bus", "counts votes from an earlier epoch"},
	VotesAddUp:         {"votes-add-up", "bus", "adds the votes of one election to the next"},
	FailedAgainForgiven: {"second-failure-forgiven", "bus",
		"clears FAIL immediately when a primary answers after its second failure"},
	OneForgotten: {"forget-remembers-last", "bus",
		"lets gossip add a forgotten node again after another CLUSTER FORGET"},
	ClaimsEndAtImport: {"claims-end-at-open-slot", "bus",
		"ignores the rest of a claim after an importing slot"},
	PausesForAnyNode: {"anybody-pauses", "bus",
		"pauses writes for an MFSTART from any node, not only from its replicas"},
	GossipIntroduces: {"gossip-introduces", "bus", "sends MEET to unknown addresses from gossip"},
	MovedStaysLost: {"moved-stays-lost", "bus",
		"does not reconnect to a node without an address when it hears from it again"},
	NewAddressIgnored: {"new-address-ignored", "bus", "ignores gossip about the new address of a node"},
	QuietSlotStaysFree: {"quiet-slot-stays-free", "bus",
		"accepts old claims to a slot that its owner had stopped claiming for a while"},
	FuturePongsBelieved: {"future-pongs-believed", "bus",
		"accepts pong times in the future from gossip, and does not ping the node until then"},
	ForgottenAccuse: {"forgotten-accuse", "bus", "counts failure reports of forgotten nodes"},
	SuspectsLeftOut: {"suspects-by-chance", "bus", "does not prefer suspected nodes in its gossip"},
	DataNoSign: {"pongs-alone-count", "bus",
		"suspects a node with a late pong although it receives other messages from it"},
	CollisionKeepsCurrent: {"collision-keeps-current-epoch", "bus",
		"takes a new config epoch in a collision without increasing currentEpoch"},
	MigratingSpared: {"claims-spare-migrating", "bus", "ignores newer claims to its migrating slots"},
	UpdateOverrules: {"update-overrules", "bus",
		"assigns all slots of an UPDATE to the named node, even if others have newer claims"},
	ReplicaWithoutSlots: {"replica-names-no-slots", "bus",
		"sends the messages of a replica, including requests for votes, without the slots of its primary"},
	VoteTimeByReplica: {"vote-time-by-replica", "bus",
		"stores the time of its vote per replica, not per primary, and so votes for two replicas in a row"},
	UnknownExtensionEnds: {"unknown-extension-ends", "bus", "drops messages with an unknown extension"},
	ReplicasConcludeNothing: {"replicas-conclude-nothing", "bus",
		"marks nodes as failed on a replica only at a FAIL message, not by counting failure reports"},
	FailOfReplicaIgnored: {"fail-of-replica-ignored", "bus", "ignores FAIL messages from replicas"},
	OffsetNotSentToSiblings: {"rivals-not-told", "bus",
		"does not send its offset to the other replicas before an election"},
	ResetKeepsVote: {"hard-reset-keeps-vote", "bus", "keeps lastVoteEpoch at CLUSTER RESET HARD"},
	AccusationsExpireEarly: {"accusations-expire-early", "bus",
		"expires failure reports after one node timeout instead of two"},
	VoteAgainEarly: {"votes-again-early", "bus",
		"votes for another replica of the same primary after one node timeout instead of two"},
	LostStayAtReplicas: {"lost-keys-stay-on-replicas", "bus",
		"does not replicate the deletion of keys in slots that another node has claimed"},
	LostReturn: {"lost-keys-return", "bus",
		"does not write the deletion of keys in slots that another node has claimed to its append-only file"},
	GossipClearsFail: {"forgiven-by-hearsay", "bus",
		"clears FAIL as soon as another node reports that the node is up"},
	AccuserCountsOften: {"accuser-counts-often", "bus", "counts repeated failure reports of the same node"},
	EqualClaimWins: {"equal-claim-accepted", "bus",
		"accepts claims to slots with the same config epoch as their owner"},
	AcceptsPongOfAnyNode: {"anybody-answers", "bus",
		"accepts a reply from another node at the address of a node as a reply of that node"},
	SavedFailureStays: {"saved-failure-stays", "bus",
		"never clears FAIL from a primary if it had the flag in nodes.conf at startup"},
	UnknownTypeEndsLink: {"unknown-type-ends-link", "bus",
		"closes the link at a message of an unknown type"},
	SplitMessagesEndLink: {"split-messages-end-link", "bus",
		"closes the link if a message arrives in pieces"},
	DemotedKeepSlots: {"demoted-keep-slots", "bus",
		"still redirects clients to a primary that has become a replica"},
	UpdateSkipsReplicas: {"update-skips-replicas", "bus",
		"ignores an UPDATE about a node that was a replica"},
	NoFailoverFlagStays: {"no-failover-flag-stays", "bus",
		"still shows the nofailover flag of another node after that has cleared it"},
	GossipCountsAsPong: {"hearsay-counts-as-pong", "bus",
		"does not suspect a silent node that others can reach"},
	StrangersFail: {"strangers-fail", "bus", "accepts FAIL messages from unknown nodes"},
	AsksWithOwnEpoch: {"asks-with-own-epoch", "bus",
		"sends its own config epoch in a request for votes, not that of its primary"},
	EpochsOfPrimaries: {"epochs-of-primaries-alone", "bus",
		"adopts a greater currentEpoch from primaries, but not from replicas"},
	MeetKeepsAddress: {"meet-keeps-address", "bus", "ignores the new address of a known node after CLUSTER MEET"},
	ForgottenTooLong: {"forgotten-too-long", "bus",
		"tells other nodes milliseconds, not seconds, for which they must not add a forgotten node again"},
	FirstClaimCorrected: {"first-claim-corrected", "bus",
		"sends no UPDATE about an outdated claim if the first slot of the claim is right"},
	FailNeverCleared: {"fail-never-cleared", "failure", "never clears FAIL when a node is back"},
	NeverSuspects:    {"never-suspects", "failure", "never suspects nodes that do not answer"},
	NoElection:       {"no-election", "failure", "does not start an election when its primary fails"},
	MinorityElects:   {"minority-elects", "failure", "wins an election with a single vote"},
	NoFailoverIgnored: {"no-failover-ignored", "failure",
		"ignores cluster-replica-no-failover and starts elections"},
	WinnerKeepsEpoch: {"winner-keeps-epoch", "failure", "keeps its config epoch after winning an election"},
	OldDataFirst: {"old-data-first", "failure",
		"ranks replicas in reverse, so that the one with the oldest data asks for votes first"},
	DataAgeIgnored: {"data-age-ignored", "failure",
		"ignores cluster-replica-validity-factor and starts elections with old data"},
	LoserStaysPrimary: {"loser-stays-primary", "failure",
		"stays a primary without slots after another node has claimed its last slot"},
	SiblingStays: {"sibling-stays", "failure",
		"does not follow the new primary after another replica has taken over"},
	StaysWithReplaced: {"stays-with-replaced", "partition",
		"stays a replica of its old primary if that reports the failover before the new primary does"},
	RejoinsAtOnce: {"rejoins-at-once", "failure",
		"accepts writes as soon as it reaches the majority again, before it can learn of a failover"},
	ForgivenAtOnce: {"forgiven-at-once", "failure",
		"clears FAIL on a primary with slots as soon as it answers"},
	MFStartIgnored:     {"mfstart-ignored", "failure", "ignores MFSTART from its replica"},
	ManualWithoutPause: {"manual-without-pause", "failure", "accepts writes during a manual failover"},
	ForceNeedsPrimary: {"force-needs-primary", "failure",
		"refuses CLUSTER FAILOVER FORCE while the primary is down"},
	FullDiskIgnored: {"full-disk-ignored", "failure",
		"keeps running although the disk is too full to write nodes.conf"},
	HalfNodesConf: {"half-nodes-conf", "failure",
		"replaces nodes.conf with an incomplete file when the disk is full"},
	TakeoverWithoutEpoch: {"takeover-without-epoch", "failure",
		"takes over slots at CLUSTER FAILOVER TAKEOVER without a new config epoch"},
	TakeoverAsks: {"takeover-asks", "failure", "asks for votes at CLUSTER FAILOVER TAKEOVER"},
	WaitCountsAllReplicas: {"wait-counts-replicas", "failure",
		"counts all replicas in the reply to WAIT, even without an acknowledgement"},
	ReplicasStay: {"replicas-stay", "failure", "does not migrate to a primary without replicas"},
	MigratesAnyway: {"replicas-go-anyway", "failure",
		"ignores cluster-allow-replica-migration and migrates to a primary without replicas"},
	BarrierIgnored: {"barrier-ignored", "failure",
		"ignores cluster-migration-barrier when it migrates to another primary"},
	PauseStays:   {"pause-stays", "failure", "keeps writes paused after a manual failover has failed"},
	ReplicaWaits: {"replica-waits", "failure", "answers WAIT on a replica with a number instead of an error"},
	HandoverTooEarly: {"handover-too-early", "failure",
		"takes over in a manual failover before it has all writes of its primary, which loses some"},
	PingsInHandover: {"pings-while-handing-over", "failure",
		"pings its replicas during a manual failover, so that its offset grows and the failover never ends"},
	ExpiresInHandover: {"expires-while-handing-over", "failure",
		"deletes expired keys during a manual failover, so that its offset grows"},
	ScriptsInHandover: {"scripts-write-while-handing-over", "failure",
		"pauses commands but not scripts that write during a manual failover"},
	ReadsWaitForHandover: {"reads-wait-for-handover", "failure", "pauses reads too during a manual failover"},
	SecondHandoverIgnored: {"second-handover-ignored", "failure",
		"ignores CLUSTER FAILOVER while an earlier one is in progress"},
	HandoverNeedsWrites: {"handover-needs-writes", "failure",
		"never completes a manual failover if its primary has had no writes"},
	BlankTakesOver: {"blank-takes-over", "failure",
		"starts an election before it has received the data of its primary"},
	DivergedGoesOn: {"diverged-goes-on", "failure",
		"accepts a partial resync from a replica that has other writes"},
	NodeTimeoutOnce: {"node-timeout-read-once", "failure",
		"ignores changes of cluster-node-timeout at runtime"},
	NoFailoverStays: {"no-failover-stays", "failure",
		"ignores it when cluster-replica-no-failover is set back to no"},
	CoverageOnce: {"coverage-read-once", "failure",
		"ignores changes of cluster-require-full-coverage at runtime"},
	MinReplicasIgnored: {"min-replicas-ignored", "failure", "ignores min-replicas-to-write"},
	LivingMajority: {"majority-of-the-living", "failure",
		"omits failed primaries from the cluster size, so that the remaining ones are always a majority"},
	ReconnectRestartsClock: {"reconnect-restarts-clock", "failure",
		"restarts the node timeout of a silent node at each reconnect"},
	PromotionKeepsHistory: {"promotion-keeps-history", "failure",
		"keeps the replication ID of its old primary after a failover"},
	EmptyPrimaryReplaced: {"takes-over-nothing", "failure",
		"starts an election when a primary without slots fails"},
	NoFailoverBlocksManual: {"no-failover-stops-handover", "failure",
		"refuses CLUSTER FAILOVER too if cluster-replica-no-failover is yes"},
	DataAgeStopsForce: {"old-data-stop-force", "failure",
		"ignores CLUSTER FAILOVER FORCE if its data is too old for an election"},
	RankIgnored: {"rank-ignored", "failure",
		"ignores its rank and asks for votes as early as replicas with newer data"},
	ReplacedStaysPrimary: {"replaced-stays-primary", "failure",
		"stays a primary without slots after a failover if cluster-allow-replica-migration is no"},
	ReplicasForgivenLate: {"replicas-forgiven-late", "failure",
		"clears FAIL on replicas and primaries without slots only after two node timeouts"},
	ReplicasPingedSeldom: {"replicas-pinged-seldom", "failure",
		"pings its replicas ten times less often than repl-ping-replica-period says, so that they drop an idle link"},
	WinnerKeepsSilent: {"winner-keeps-silent", "failure",
		"does not broadcast that it has taken over: others learn it from its next ping"},
	ScriptsNeedNoReplicas:     {"scripts-need-no-replicas", "failure", "ignores min-replicas-to-write for scripts"},
	AsksAgainAndAgain:         {"asks-again-and-again", "failure", "reconnects to its primary again and again"},
	SparesMigrateToAnyPrimary: {"spares-go-to-anybody", "failure", "migrates a replica to a primary that never had any"},
	SparesToFailed:            {"spares-go-to-failed", "failure", "migrates a replica to a failed primary"},
	SparesToEmpty:             {"spares-go-to-empty", "failure", "migrates a replica to a primary without slots"},
	NewPrimariesGetNone: {"new-primaries-get-none", "failure",
		"never migrates a replica to a primary that was added later"},
	ExecInHandover: {"transactions-write-while-handing-over", "failure",
		"lets transactions write during a manual failover"},
	ForceSkipsElection: {"force-asks-nobody", "failure", "takes over at CLUSTER FAILOVER FORCE without votes"},
	ContinueKeepsID: {"continue-keeps-old-id", "failure",
		"keeps the old replication ID after a partial resync with a new primary"},
	WaitOutlivesRole: {"wait-outlives-role", "failure",
		"keeps clients blocked in WAIT after becoming a replica"},
	FailedStaySuspected: {"failed-stay-suspected", "failure", "keeps the fail? flag on a failed node"},
	StaleLinkKept:       {"dead-link-kept", "failure", "never reconnects a link on which no reply arrives"},
	PromotionNotSaved:   {"promotion-not-saved", "failure", "does not save a takeover to nodes.conf"},
	HandoverNeverEnds: {"handover-never-given-up", "failure",
		"ignores the timeout of a manual failover, and can take over much later"},
	SparesGoAtOnce: {"spares-go-at-once", "failure",
		"migrates a replica as soon as a primary has none, which happens after every failover"},
	BarrierCountsFailed: {"barrier-counts-failed", "failure",
		"counts failed replicas for cluster-migration-barrier"},
	SuspicionTakesDown: {"suspicion-takes-down", "failure",
		"sets cluster_state to fail as soon as it suspects an owner of slots itself"},
	ValidityWithoutPing: {"validity-without-ping-period", "failure",
		"omits repl-ping-replica-period from the maximum data age for an election"},
	OffsetLearnedOnce: {"offset-learned-once", "failure",
		"keeps the first offset that it receives from other replicas"},
	PausedStays: {"paused-stays", "failure",
		"still reports paused writes to replicas after a manual failover has failed"},
	TakeoverNextEpoch: {"takeover-counts-from-primary", "failure",
		"takes the config epoch of its primary plus one at TAKEOVER, even if others have greater ones"},
	ResyncKeepsKeys:      {"resync-keeps-keys", "failure", "keeps its old keys at a full resync"},
	ResyncKeepsFunctions: {"resync-keeps-functions", "failure", "keeps its old functions at a full resync"},
	StaleDataServed: {"stale-data-served", "failure",
		"ignores replica-serve-stale-data and serves reads without a link to its primary"},
	WaitCountsReturned: {"wait-counts-returned", "failure",
		"counts a replica in WAIT after a partial resync even without an acknowledgement"},
	RestartCopiesAll: {"restart-copies-all", "failure",
		"needs a full resync after a restart although its snapshot has the replication offset"},
	WaitEndsEarly: {"wait-ends-early", "failure",
		"answers WAIT immediately, even if too few replicas have the writes"},
	HalfIsMajority: {"half-is-majority", "failure", "treats half of the primaries as a majority"},
	HeldWritesStay: {"held-writes-stay-here", "failure",
		"runs writes that were paused for a manual failover after the replica has taken over"},
	CopyLosesWrites: {"copy-loses-writes", "failure",
		"buffers only 64 kilobytes of writes during a full resync"},
	PromotedGetNoSpares: {"promoted-get-no-spares", "failure",
		"migrates no replica to a primary that was a replica before a failover"},
	AllSparesGo: {"all-spares-go", "failure",
		"migrates to a primary without replicas even if another replica is the one to move, so that all go at once"},
	PromotionEndsHistory: {"promotion-ends-history", "failure",
		"forgets the replication ID of its old primary after a failover, so that every replica needs a full resync"},
	IDOutlivesBacklog: {"id-outlives-backlog", "failure",
		"keeps its replication ID after removing its backlog, so that a replica that returns can miss writes"},
	HalfCommandsSkipped: {"half-commands-skipped", "failure",
		"counts an incomplete command as received if the link to its primary ends, and so skips it"},
	ShortBacklogContinues: {"short-backlog-continues", "failure",
		"accepts a partial resync although its backlog lacks some of what the replica missed"},
	DropsDataEarly: {"drops-data-early", "failure",
		"deletes its keys at the start of a full resync, not when the new ones are complete"},
	ServesAtStartup: {"serves-at-startup", "failure",
		"accepts writes immediately after a restart, before it can learn of a failover"},
	FirstOffsetStays: {"first-offset-stays", "failure",
		"keeps the offset that its primary sent in an earlier manual failover"},
	SilentPrimaryKept: {"silent-primary-kept", "failure",
		"ignores repl-timeout and keeps a link to a primary that sends nothing"},
	PauseOutlivesHandover: {"pause-outlives-handover", "failure",
		"keeps writes paused after a replica has taken over in a manual failover"},
	OwnersNeverForgiven: {"owners-never-forgiven", "failure",
		"never clears FAIL from a primary that still owns its slots when it is back"},
	EmptiedFollowsAnyway: {"emptied-follows-anyway", "failure",
		"becomes a replica when it has given its last slot away, although cluster-allow-replica-migration is no"},
	IdleBreaksCopyAll: {"idle-breaks-copy-all", "failure",
		"refuses a partial resync to a replica that has missed nothing"},
	PingsUncounted: {"pings-uncounted", "failure",
		"does not count the pings of its primary in its replication offset"},
	WaitSkipsScripts: {"wait-skips-scripts", "failure",
		"does not wait with WAIT for the writes of scripts and transactions"},
	ReplicaDropsHistory: {"replica-drops-history", "failure",
		"drops its replication history on a replica after repl-backlog-ttl"},
	WrittenIsSynced: {"written-is-synced", "failure",
		"reports writes to its primary as synced when they are only written to the append-only file"},
	SyncingIsFresh: {"syncing-is-fresh", "failure",
		"serves old data while it waits for a snapshot, despite replica-serve-stale-data no"},
	AppendedTwice: {"append-only-applied-twice", "failure",
		"continues after a restart from the offset of the base file, and so applies later writes twice"},
	SnapshotNotAppended: {"snapshot-not-in-append-only", "failure",
		"keeps its append-only file after a full synchronization, without the keys of the snapshot"},
	ReplicaSkipsExpired: {"replica-skips-expired", "failure",
		"omits expired keys on a replica that loads its RDB file, although its primary may have kept them"},
	SyncingCounts: {"syncing-replica-counts", "failure",
		"counts a replica for min-replicas-to-write before it has the data"},
	OwnWritesSynced: {"own-writes-synced", "failure",
		"counts itself for WAITAOF before its append-only file is synced"},
	ExpiryAtLoadNotReplicated: {"expired-while-down-untold", "failure",
		"does not tell its replicas which keys have expired while it was down"},
	ReplayExpiresEarly: {"replay-expires-early", "failure",
		"deletes a key while it loads the append-only file, although a later command extends its time to live"},
	OnlyReplicaNeverFails: {"only-replica-never-fails", "failure",
		"never marks the only replica of a single primary as failed"},
	ReplicaOpensSlots: {"replica-opens-slots", "failure",
		"sets the slots of its keys to importing when it restarts as a replica"},
	AddsFailedSlots: {"adds-failed-slots", "failure", "lets CLUSTER ADDSLOTS take the slots of a failed primary"},
	SyncedIsForgotten: {"synced-is-forgotten", "failure",
		"reports only what was written since the last fsync of the append-only file, so that WAITAOF waits " +
			"again after reads"},
	UnpauseEndsHandover: {"unpause-ends-handover", "failure",
		"accepts writes during a manual failover after CLIENT UNPAUSE"},
	StopsAtOnce:     {"stops-at-once", "failure", "shuts down without waiting for its replicas"},
	FlushedComeBack: {"flushed-come-back", "failure", "keeps the RDB file at FLUSHALL"},
	SaveForgetsWrites: {"save-forgets-writes", "failure",
		"does not count the writes made during a save as changes since"},
	RewriteIsNoSync: {"rewrite-is-no-sync", "failure",
		"lets WAITAOF wait although the append-only file was synced for a rewrite"},
	SiblingDiscardsDataAge: {"sibling-starts-anew", "failure",
		"considers its data useless once it follows the successor of its primary, and does not take over if " +
			"that fails too"},
	VotesOnlyForMostData: {"most-data-or-nobody", "failure",
		"refuses to vote for a replica if another one has reported more data, even if that one has failed"},
	MinorityServes: {"minority-serves", "partition",
		"stays up although it cannot reach a majority of the primaries"},
	ElectionOnce: {"election-never-retried", "partition",
		"does not retry an election that it has not won in time"},
	DownReplicaReads: {"replica-reads-while-down", "partition",
		"serves reads on a replica while the cluster is down"},
	ReplacedKeepsSlots: {"replaced-keeps-slots", "partition",
		"leaves the slots with a replaced primary if that reports the failover before the new primary does"},
	PublishNotBroadcast: {"publish-stays-here", "pubsub", "delivers PUBLISH only to its own subscribers"},
	PublishCountsAll:    {"publish-counts-nodes", "pubsub", "counts cluster nodes in the reply to PUBLISH"},
	ShardPublishStays: {"spublish-stays-here", "pubsub",
		"does not send SPUBLISH messages to the other nodes of its shard"},
	ShardSubscribeAnywhere: {"ssubscribe-anywhere", "pubsub",
		"accepts SSUBSCRIBE for channels in slots of other nodes"},
	ShardSubscribersStay: {"ssubscribers-stay", "pubsub",
		"sends no SUNSUBSCRIBE when the slot of a shard channel moves to another node"},
	PublishInMultiStays: {"publish-in-transaction-stays", "pubsub",
		"delivers PUBLISH in a transaction only to its own subscribers"},
	ShardChannelsAsk: {"shard-channels-ask", "pubsub",
		"answers ASK for shard channels in a migrating slot instead of serving them"},
	ShardChannelsDown: {"shard-channels-down", "pubsub",
		"ignores cluster-allow-pubsubshard-when-down and refuses shard channels while the cluster is down"},
	ChannelTagsIgnored: {"channel-tags-ignored", "pubsub", "ignores hash tags in the names of shard channels"},
	ReplicaPublishStays: {"replica-publish-stays", "pubsub",
		"delivers PUBLISH on a replica only to subscribers of that replica"},
	ReplicaSendsChannelsOn: {"replica-redirects-spublish", "pubsub",
		"answers MOVED to SPUBLISH on a replica instead of delivering the message"},
	UnsubscribeUnsaid: {"unsubscribe-unsaid", "pubsub",
		"sends no reply to UNSUBSCRIBE from a client without subscriptions"},
	ReplicaSubscribersStay: {"replica-subscribers-stay", "pubsub",
		"sends no SUNSUBSCRIBE to subscribers of a replica when the slot leaves the shard"},
	StrangersPublish: {"strangers-publish", "pubsub", "delivers messages from unknown nodes"},
	AllSubscribersGo: {"all-subscribers-go", "pubsub",
		"sends SUNSUBSCRIBE for all shard channels when one slot moves"},
	PublishesTwice: {"publishes-twice", "pubsub", "sends each message twice to the other nodes"},
	SPublishSkipsSiblings: {"spublish-skips-siblings", "pubsub",
		"sends SPUBLISH messages from a replica only to its primary, not to the other replicas"},
	PatternsOnlyLocal: {"patterns-hear-here", "pubsub",
		"delivers messages from other nodes to subscribers of channels, but not of patterns"},
	ShardSubscribersForgotten: {"failover-keeps-subscribers", "pubsub",
		"sends no SUNSUBSCRIBE when another node of its shard takes over the slot of a channel"},
	ShardMessagesToAll: {"spublish-leaves-shard", "pubsub",
		"sends SPUBLISH messages to nodes of other shards too"},
	MovedStaysCached: {"moved-keys-stay-cached", "pubsub",
		"does not invalidate cached keys when they are migrated"},
	MovedWithoutEvent: {"moved-keys-without-event", "pubsub",
		"sends no keyspace notification for migrated keys"},
	SUnsubscribesOneSlot: {"sunsubscribe-ends-one-slot", "pubsub",
		"still counts a client as a subscriber in other slots after SUNSUBSCRIBE from all channels"},
	LostStaysCached: {"lost-keys-stay-cached", "pubsub",
		"does not invalidate cached keys when another node claims their slot"},
	ExpiredStaysCached: {"expired-keys-stay-cached", "pubsub",
		"does not invalidate cached keys when they expire"},
	FlushedStaysCached: {"flushed-keys-stay-cached", "pubsub", "does not invalidate cached keys at FLUSHALL"},
	ReplicaStaysCached: {"replica-keys-stay-cached", "pubsub",
		"does not invalidate keys cached from a replica when its primary changes them"},
	ScriptsUncached:      {"script-reads-untracked", "pubsub", "does not track keys that scripts read"},
	ReplicaWithoutEvents: {"replica-without-events", "pubsub", "sends no keyspace notifications on a replica"},
	EventsEverywhere: {"events-leave-the-node", "pubsub",
		"sends keyspace notifications to the clients of all nodes"},
	OwnChangesFirst: {"own-changes-told-first", "pubsub",
		"invalidates a key that a client changes before it replies to the command"},
	UnsubscribedHear: {"unsubscribed-still-hear", "pubsub",
		"still sends messages of a channel after UNSUBSCRIBE"},
	SubscribedTwice: {"subscribed-twice-hears-twice", "pubsub",
		"sends each message twice to a client that has sent SUBSCRIBE twice"},
	SubscribersRunAnything: {"subscribers-run-anything", "pubsub",
		"accepts all commands from RESP2 clients with subscriptions"},
	PatternOrChannel: {"pattern-or-channel", "pubsub",
		"sends a message once, not twice, to a client that subscribes to both its channel and a matching pattern"},
	CountsWithoutPatterns: {"counts-without-patterns", "pubsub",
		"omits patterns from the subscription count in the reply to SUBSCRIBE"},
	ShardNumsubOfAll: {"shardnumsub-of-channels", "pubsub",
		"counts subscribers of ordinary channels at PUBSUB SHARDNUMSUB"},
	UnsubscribeEndsShard: {"unsubscribe-ends-shard", "pubsub",
		"ends subscriptions to shard channels too at UNSUBSCRIBE"},
	LongMessagesStay: {"long-messages-stay-here", "pubsub",
		"does not send messages of more than 65535 bytes to other nodes"},
	ResetKeepsSubscriptions: {"reset-keeps-subscriptions", "pubsub", "keeps subscriptions after RESET"},
	ExpiredWithoutEvent: {"expired-keys-without-event", "pubsub",
		"sends no keyspace notification for expired keys"},
	FirstReadTracked: {"first-read-tracked", "pubsub",
		"tracks only the first key of a command for client-side caching"},
	ResyncStaysCached: {"resynced-keys-stay-cached", "pubsub",
		"does not invalidate keys cached from a replica at a full resync"},
	NoLoopNotInScripts: {"noloop-not-in-scripts", "pubsub",
		"ignores the NOLOOP option of CLIENT TRACKING for keys that scripts change"},
	CachingNoSticks:   {"caching-no-sticks", "pubsub", "tracks no more keys of a client after CLIENT CACHING NO"},
	FlushEndsTracking: {"flush-ends-tracking", "pubsub", "tracks no more keys after FLUSHALL"},
	BrokenRedirectUnsaid: {"broken-redirection-unsaid", "pubsub",
		"does not tell a client that the connection for its invalidations has closed"},
	BroadcastReachesOne: {"broadcast-reaches-one", "pubsub", "sends invalidations in BCAST mode to only one client"},
	RenewedStayCached: {"renewed-keys-stay-cached", "pubsub",
		"does not invalidate cached keys when their TTL changes"},
	ResetKeepsTracking: {"reset-keeps-tracking", "pubsub", "still sends invalidations after RESET"},
	NewPrimaryKeepsSubscribers: {"new-primary-keeps-subscribers", "pubsub",
		"sends no SUNSUBSCRIBE to the subscribers of a replica that changes to a primary of another shard"},
	ShardNumsubOneSlot: {"shardnumsub-one-slot", "pubsub",
		"counts only subscribers in the slot of the first channel at PUBSUB SHARDNUMSUB"},
	PastExpiryWithoutEvent: {"past-expiry-without-event", "pubsub",
		"sends no keyspace notification for a key that EXPIRE deletes because the time has passed"},
	CachingOutlivesTracking: {"caching-outlives-tracking", "pubsub",
		"applies CLIENT CACHING to the next command after tracking was turned off and on again"},
	FlushNamesNothing: {"flush-invalidates-empty-list", "pubsub",
		"sends an empty list, not null, as the invalidation for FLUSHALL, so that clients keep their caches"},
	SUnsubscribeEndsAll: {"sunsubscribe-ends-all", "pubsub",
		"ends subscriptions to ordinary channels too at SUNSUBSCRIBE"},
	ShardMessagesAsArrays: {"shard-messages-as-arrays", "pubsub",
		"sends messages of shard channels as arrays, not as pushes, to RESP3 clients"},
	EmptyMessagesStay: {"empty-messages-stay", "pubsub",
		"does not deliver empty messages that were published on other nodes"},
	OneSubscriberUnsubscribed: {"one-subscriber-told", "pubsub",
		"unsubscribes only the first subscriber of a shard channel whose slot has moved"},
	MultiEndsCaching: {"multi-ends-caching", "pubsub",
		"applies CLIENT CACHING YES to MULTI, and not to the transaction"},
	AnnouncePortIgnored: {"announced-port-ignored", "endpoints", "ignores cluster-announce-port"},
	HostnameNotSent:     {"hostname-not-told", "endpoints", "does not send its hostname to other nodes"},
	EndpointIgnored: {"preferred-endpoint-ignored", "endpoints",
		"ignores cluster-preferred-endpoint-type in redirections and CLUSTER SLOTS"},
	ShardsIgnoreEndpoint: {"shards-ignore-endpoint", "endpoints",
		"ignores cluster-preferred-endpoint-type in CLUSTER SHARDS"},
	OldPortFollowed: {"replica-keeps-old-port", "endpoints",
		"keeps connecting to the old port of its primary after that has changed"},
	BusPortNotAnnounced: {"announced-bus-port-ignored", "endpoints", "ignores cluster-announce-bus-port"},
	AnnounceIPIgnored:   {"announced-ip-ignored", "endpoints", "ignores cluster-announce-ip"},
	HostnameNotSaved: {"hostname-not-saved", "endpoints",
		"does not save the hostnames of other nodes to nodes.conf"},
	RestartKeepsPort: {"restart-keeps-port", "endpoints",
		"still announces its old port after a restart with another one"},
	HostnamesCut: {"hostnames-cut", "endpoints", "truncates hostnames to 46 bytes"},
	AskNamesIP:   {"ask-names-ip", "endpoints", "ignores cluster-preferred-endpoint-type in ASK, but not in MOVED"},
	EndpointReadOnce: {"preferred-endpoint-read-once", "endpoints",
		"ignores changes of cluster-preferred-endpoint-type at runtime"},
	UnknownEndpointNamed: {"unknown-endpoint-named", "endpoints",
		"names the IP address in redirections even if cluster-preferred-endpoint-type is unknown-endpoint"},
	UnknownEndpointAsText: {"unknown-endpoint-as-text", "endpoints",
		"writes an unknown endpoint as an empty string, not as null, in CLUSTER SLOTS"},
	HostnameKeepsCache: {"new-hostname-keeps-cache", "endpoints",
		"keeps its cached CLUSTER SLOTS reply when another node has a new hostname"},
	AnnouncedPortOnce: {"announced-port-read-once", "endpoints",
		"ignores changes of cluster-announce-port at runtime"},
	PingsKeepAddress: {"pings-keep-address", "endpoints",
		"does not learn the new address of a node from its pings"},
	ClearedHostnameStays: {"cleared-hostname-stays", "endpoints",
		"keeps the hostname of a node that has cleared it"},
	HostnamesUnfinished: {"hostnames-unfinished", "endpoints", "omits host names whose length is a multiple of 8"},
	CommaWithoutHostname: {"comma-without-hostname", "endpoints",
		"writes a comma after an address without a hostname in CLUSTER NODES"},
	HostnameNotLoaded: {"hostname-not-loaded", "endpoints", "ignores the hostnames in nodes.conf at startup"},
	NodenamesCut: {"nodenames-cut", "endpoints",
		"saves only the first 40 bytes of cluster-announce-human-nodename to nodes.conf"},
	ShardsEmptyHostname: {"shards-empty-hostname", "endpoints",
		"shows an empty hostname in CLUSTER SHARDS for nodes without one"},
	AtomicWithoutChanges: {"atomic-without-changes", "atomic",
		"does not send writes that arrive during an atomic slot migration"},
	AtomicShowsEarly: {"atomic-shows-early", "atomic",
		"shows keys from an atomic slot migration before it owns their slots"},
	AtomicCancelLeavesKeys: {"atomic-leaves-keys", "atomic",
		"keeps the received keys of a cancelled atomic slot migration"},
	AtomicWithoutEpoch: {"atomic-without-epoch", "atomic",
		"takes over slots after an atomic slot migration without a new config epoch"},
	AtomicKeepsSource: {"atomic-keeps-source", "atomic",
		"keeps its keys after an atomic slot migration to another node"},
	AtomicWithoutScripts: {"atomic-without-scripts", "atomic",
		"does not send the writes of scripts during an atomic slot migration"},
	AtomicDropsTTL: {"atomic-drops-ttl", "atomic", "sends keys without their TTL in an atomic slot migration"},
	AtomicWithoutDeletions: {"atomic-without-deletions", "atomic",
		"does not send deletions that arrive during an atomic slot migration"},
	AtomicReplicasShowEarly: {"atomic-replicas-show-early", "atomic",
		"shows keys from an atomic slot migration on replicas before its primary owns their slots"},
	AtomicOutlivesFlush: {"atomic-outlives-flush", "atomic",
		"continues an atomic slot migration after FLUSHALL, with the keys from before"},
	AtomicLeavesLastSlot: {"atomic-leaves-last-slot", "atomic",
		"does not take over the last slot of an atomic slot migration"},
	AtomicWithoutExpiries: {"atomic-without-expiries", "atomic",
		"does not send changes of a TTL that arrive during an atomic slot migration"},
	InheritedImportStays: {"inherited-import-stays", "atomic",
		"never ends an import that it has inherited in a failover, and refuses others"},
	CancelledStaysHidden: {"cancelled-stays-hidden", "atomic",
		"hides the keys of a slot whose atomic migration was cancelled, also those that come later"},
	ImportLostAtRestart: {"import-lost-at-restart", "atomic",
		"deletes the keys of a completed CLUSTER MIGRATION IMPORT when it loads its append-only file"},
	AtomicCountsTwice: {"atomic-counts-twice", "atomic",
		"counts the keys that it has received in an atomic slot migration twice in DBSIZE"},
	EndlessLines: {"lines-without-limit", "limits", "buffers a request line without any limit"},
	ProtocolErrorUnsaid: {"protocol-error-unsaid", "limits",
		"closes the connection at a protocol error without an error reply"},
	BrowsersAnswered: {"browsers-answered", "limits",
		"answers POST and Host: like unknown commands instead of closing the connection"},
	SkipSticks: {"skip-sticks", "limits", "sends no more replies after CLIENT REPLY SKIP"},
	QuitDropsReplies: {"quit-drops-replies", "limits",
		"closes the connection at QUIT before it has sent the replies to earlier commands"},
	ReplicaLinksWrite: {"replica-links-write", "limits", "runs the writes of a client that has sent PSYNC"},
	BadOffsetCrashes:  {"bad-offset-crashes", "limits", "crashes on PSYNC with an offset that is not a number"},
	RedirectionsUncounted: {"redirections-not-counted", "monitoring",
		"does not count redirections in the error statistics of INFO"},
	BusUncounted: {"messages-not-counted", "monitoring", "counts no cluster bus messages in CLUSTER INFO"},
	BusWithoutSum: {"messages-without-sum", "monitoring",
		"shows 0 as the total number of messages in CLUSTER INFO"},
	ReportsUncounted: {"reports-not-counted", "monitoring", "answers 0 to CLUSTER COUNT-FAILURE-REPORTS"},
	SaysStandalone:   {"says-standalone", "monitoring", "reports standalone mode in HELLO and INFO"},
	ShardMessagesUncounted: {"shard-messages-not-counted", "monitoring",
		"does not count SPUBLISH messages in CLUSTER INFO"},
	SentUncounted: {"sent-not-counted", "monitoring",
		"counts received cluster bus messages, but not sent ones"},
	LinkAlwaysUp: {"link-always-up", "monitoring", "always reports master_link_status:up in INFO"},
	RedirectionsCountedApart: {"redirections-counted-apart", "monitoring",
		"counts redirections for each slot as an error of its own in INFO"},
	PublishedUncounted: {"published-not-counted", "monitoring",
		"counts neither PUBLISH nor SPUBLISH messages in CLUSTER INFO"},
	OnePortForAll: {"one-port-for-all", "secure", "reports the same port to clients with and without TLS"},
	BusAcceptsNoCertificate: {"bus-takes-anybody", "secure",
		"accepts TLS connections without a certificate on the cluster bus"},
	FirstKeyGuarded: {"first-key-guarded", "secure",
		"checks ACL permissions for only the first key of a command"},
	ShardChannelsFree: {"shard-channels-free", "secure", "ignores ACL permissions for shard channels"},
	ReadersWrite:      {"readers-write", "secure", "lets users write keys for which they have only read permission"},
	ScriptsUnguarded:  {"scripts-unguarded", "secure", "ignores ACL permissions for the commands of scripts"},
	DeletedUsersStay: {"deleted-users-stay", "secure",
		"keeps the connections of a user open after ACL DELUSER"},
	ExecKeepsRights: {"exec-keeps-rights", "secure",
		"runs queued commands although their user has lost the permission"},
	RightsAtLogin: {"rights-as-at-login", "secure",
		"ignores changes of ACL permissions after a client has logged in"},
	PatternsWithinRights: {"patterns-within-rights", "secure",
		"lets users subscribe to patterns that match more channels than they may use"},
	WritersRead: {"writers-read", "secure",
		"lets users read values by SET GET, GETSET or GETDEL with write permission alone"},
	ResetKeepsUser: {"reset-keeps-user", "secure", "keeps a client logged in after RESET"},
	RightsAfterRedirection: {"rights-after-redirection", "secure",
		"redirects a request before it checks the ACL permissions of the user"},
	Auth2WithoutUser: {"migrate-auth2-without-user", "secure",
		"ignores the user of MIGRATE with AUTH2 and logs in as the default user"},
	ScriptedSlotsCrash: {"scripted-slots-crash", "secure",
		"crashes when a script of a client with TLS calls CLUSTER SLOTS"},
	ExchangedSlotsUnseen: {"exchanged-slots-unseen", "bus",
		"ignores the claims of a node that has exchanged slots for as many others"},
	ReplicasDoNotBroadcastFail: {"replicas-tell-no-failure", "bus",
		"does not tell the others, as a replica, that it has learned of a failure from the majority"},
	FailedOwnersLoseSlots: {"failed-owners-lose-slots", "bus",
		"accepts every claim of the slots of a failed node, whatever its config epoch"},
	WinnerLowersEpoch: {"winner-lowers-epoch", "bus",
		"takes the epoch of an election that it has won as its config epoch, even if it has a greater one"},
	ReplicaLoopCrashes: {"replica-loop-crashes", "bus",
		"crashes at the next claim if it is a replica of its own replica"},
	ClaimsTakeImporting: {"claims-take-importing", "bus", "accepts newer claims to its importing slots"},
	UpdateKeepsEpoch: {"update-keeps-epoch", "bus",
		"assigns the slots of an UPDATE, but keeps the old config epoch of their owner"},
	ReplicaLoopHangs: {"replica-loop-hangs", "bus",
		"stops answering as soon as two nodes are replicas of each other"},
	StrangersGossip: {"strangers-gossip", "bus", "adds the nodes in the gossip of unknown nodes"},
	GossipPortSwapped: {"gossip-port-swapped", "bus",
		"reads the client port in gossip about the new address of a node in the wrong byte order"},
	BadPingCrashes: {"bad-ping-crashes", "bus",
		"crashes on a malformed PING, PONG or MEET instead of dropping it"},
	PausedLossCrashes: {"paused-loss-crashes", "bus",
		"crashes when it loses a slot with keys while writes are paused"},
	ElectionEpochForgotten: {"election-epoch-forgotten", "failure",
		"does not save the epoch in which it requests votes"},
	LostElectionRepeated: {"lost-election-repeated", "failure",
		"requests votes again in the epoch of an election that it has lost"},
	FailoverEndsPause: {"failover-ends-pause", "failure",
		"ends CLIENT PAUSE when a manual failover ends"},
	HandoverNeedsFailure: {"handover-needs-failure", "failure",
		"carries out a manual failover only if its primary has failed"},
	LinkedDataTooOld: {"linked-data-too-old", "failure",
		"considers its data too old for an election while the link to its primary is up"},
	UnlinkedDataTooOld: {"unlinked-data-too-old", "failure",
		"considers its data too old for an election as soon as the link to its primary is down"},
	SlotlessDeclare: {"slotless-declare-failure", "failure",
		"counts its own suspicion for the majority although it is a primary without slots"},
	SlotlessAccuse: {"slotless-accuse", "failure", "counts failure reports of primaries without slots"},
	StaysDown: {"stays-down", "failure",
		"stays down after the majority has returned, until something else changes the state of the cluster"},
	RefusingNotSuspected: {"refusing-not-suspected", "failure",
		"never suspects a node that refuses connections"},
	SuspectsEarly: {"suspects-early", "failure",
		"suspects a node half a node timeout after an unanswered ping"},
	PromotedDropsBacklog: {"promoted-drops-backlog", "failure",
		"counts its time as a replica for repl-backlog-ttl, and so drops its backlog when it takes over"},
	ReplicaNeedsReplicas: {"replica-needs-replicas", "failure",
		"applies min-replicas-to-write on a replica to the writes of its primary, and loses them"},
	PrimaryScriptsRefused: {"primary-scripts-refused", "failure",
		"refuses the keys of a script that its primary sends, because it does not own their slot"},
	OffsetOfRequest: {"fullresync-offset-early", "failure",
		"announces in FULLRESYNC the offset at which the replica asked, not that of the snapshot"},
	SnapshotOnlyStays: {"snapshot-only-stays-open", "failure",
		"keeps the connection of a client open that has asked for a snapshot alone"},
	StalePingAnswered: {"stale-ping-answered", "failure",
		"answers PING without a link to its primary despite replica-serve-stale-data no"},
	ReplicasOwnBySetslot: {"replicas-own-by-setslot", "migration",
		"assigns a slot to a replica by CLUSTER SETSLOT NODE"},
	ReplicaTakesSetslot: {"replica-takes-setslot", "migration", "accepts CLUSTER SETSLOT on a replica"},
	MigratesToReplica: {"migrates-to-replica", "migration",
		"accepts a replica as the other node of CLUSTER SETSLOT MIGRATING and IMPORTING"},
	RefusedSelectKept: {"refused-select-remembered", "migration",
		"takes a database for selected on the target of MIGRATE although the target has refused SELECT"},
	PreviousTTLMoves: {"migrate-repeats-ttl", "migration",
		"migrates a key without a TTL with the TTL of the key before it"},
	ExpiredAskCrashes: {"expired-ask-crashes", "migration",
		"crashes when a client asks for an expired key of a migrating slot, if it has replicas"},
	MigrateGetsAsk: {"migrate-gets-ask", "migration",
		"answers ASK or TRYAGAIN to MIGRATE if a key of a migrating slot is missing"},
	OneKeyTriesAgain: {"one-key-tries-again", "migration",
		"answers TRYAGAIN in an importing slot even if the missing key is the only one of the command"},
	RefusedLeaveReplicas: {"refused-keys-leave-replicas", "migration",
		"deletes keys on its replicas that the target of MIGRATE has refused"},
	MigratedStreamCrashes: {"migrated-stream-crashes", "migration",
		"crashes when MIGRATE moves a stream on which a client is blocked in XREADGROUP"},
	BlockedReadsNotReplicated: {"waiting-readers-stay-here", "migration",
		"does not replicate which entries a client gets that was blocked in XREADGROUP"},
	StableNotSaved: {"stable-not-saved", "setup",
		"does not save that CLUSTER SETSLOT STABLE has closed a slot"},
	OwnIPOnlyByMeet: {"own-ip-only-by-meet", "setup",
		"learns its own IP address only from a MEET, not from a PING"},
	MeetErrorBare: {"meet-error-without-address", "setup",
		"does not name the invalid address in the error of CLUSTER MEET"},
	ForgetsItself: {"forgets-itself", "setup", "accepts CLUSTER FORGET for its own ID, and loses its slots"},
	ForgottenPrimaryCrashes: {"forgotten-primary-crashes", "setup",
		"crashes when it forgets a primary that has replicas"},
	ForgottenReplicaListed: {"forgotten-replica-listed", "setup",
		"still lists a forgotten node among the replicas of its primary"},
	ForgottenTwiceCrashes: {"forgotten-twice-crashes", "setup",
		"crashes when another node tells it to forget a node that it has forgotten before and met again"},
	BumpOnlyReplies: {"bumpepoch-only-replies", "setup",
		"answers BUMPED to CLUSTER BUMPEPOCH without taking a new config epoch"},
	NodesAddLastSlot: {"nodes-add-last-slot", "setup",
		"shows a range of slots that ends at 16382 as ending at 16383 in CLUSTER NODES"},
	EmptyLinesRefused: {"empty-lines-refused", "setup",
		"does not start with a nodes.conf that has empty lines"},
	ZerosRefused: {"zeros-refused", "setup", "does not start with a nodes.conf that ends in zero bytes"},
	OtherShardRefused: {"other-shard-id-refused", "setup",
		"does not start with a nodes.conf in which a replica has another shard ID than its primary"},
	DamagedFileCrashes: {"damaged-file-crashes", "setup",
		"crashes on a damaged nodes.conf instead of reporting it"},
	SlotBeyondTaken: {"slot-16384-taken", "setup",
		"accepts slot 16384 in CLUSTER ADDSLOTS, DELSLOTS and SETSLOT"},
	ResetNeedsArgument: {"reset-needs-argument", "setup", "refuses CLUSTER RESET without HARD or SOFT"},
	SlotsWithoutFailed: {"slots-without-failed", "setup",
		"omits the slots of failed primaries from CLUSTER SLOTS"},
	HandshakeCrashesShards: {"handshake-crashes-shards", "setup",
		"crashes on CLUSTER SHARDS while a node is in handshake"},
	WrongPasswordLogsOut: {"wrong-password-logs-out", "basics",
		"logs a client out that sends a wrong password"},
	ResetKeepsProtocol: {"reset-keeps-protocol", "basics",
		"stays with RESP3 after RESET"},
	OneWatcherAborted: {"one-watcher-told", "multikey",
		"stops the transaction of only one of the clients that watch a key"},
	BrpopChecksFirst: {"brpop-checks-first-key", "multikey", "checks the slot of only the first key of BRPOP"},
	ScriptsReachAnywhere: {"scripts-reach-anywhere", "multikey",
		"lets scripts use undeclared keys in slots of other nodes"},
	SortGetsAnywhere: {"sort-gets-anywhere", "multikey",
		"accepts SORT GET patterns whose keys can be in other slots"},
	UndeletedUnwatched: {"undeleted-keys-unwatched", "multikey",
		"runs a transaction although a watched key has expired, unless the key was deleted before"},
	WaitsForOptions: {"waits-for-options", "multikey",
		"blocks a client in BZMPOP on its options too, as if they were keys"},
	RandomKeyInExecCrashes: {"randomkey-in-exec-crashes", "multikey",
		"crashes when RANDOMKEY in a transaction finds a key in another slot than that of the transaction"},
	WaitersMissDownCluster: {"waiters-miss-down-cluster", "redirection",
		"does not tell clients that wait for a key that the cluster is down"},
	GetKeysReturnsFirstStore: {"getkeys-first-store", "redirection",
		"returns the key of the first STORE, not of the last, from COMMAND GETKEYS for SORT"},
	GroupTakenForStreams: {"getkeys-group-for-streams", "redirection",
		"takes a group or consumer called STREAMS for the option in COMMAND GETKEYS for XREADGROUP"},
	PasswordTakenForKeys: {"getkeys-password-for-keys", "redirection",
		"takes the password KEYS for the option in COMMAND GETKEYS for MIGRATE"},
	GetKeysOmitsMigrateKey: {"migrate-key-untold", "redirection",
		"returns no key from COMMAND GETKEYS for MIGRATE of a single key"},
	GetKeysOmitsLCS: {"lcs-keys-untold", "redirection", "returns no keys from COMMAND GETKEYS for LCS"},
	ManyKeysLoseFirst: {"getkeys-loses-destination", "redirection",
		"returns a wrong destination from COMMAND GETKEYS for ZUNIONSTORE and the like with more than 256 keys"},
	KeylessEvalRefused: {"getkeys-refuses-keyless-eval", "redirection",
		"answers an error to COMMAND GETKEYS for a script without keys"},
	GetkeysCrashes: {"getkeys-crashes", "redirection",
		"crashes on COMMAND GETKEYS for a command with too few arguments"},
	ObjectCrashes: {"object-without-key-crashes", "redirection", "crashes on OBJECT without a key"},
	UnbalancedXreadCrashes: {"unbalanced-xread-crashes", "redirection",
		"crashes on XREAD with fewer IDs than keys"},
	GeoReadsAnywhere: {"geo-reads-anywhere", "redirection", "serves GEOPOS, GEOHASH and GEODIST for any slot"},
	ExecIsWrite: {"exec-taken-for-write", "redirection",
		"redirects EXEC on a replica after READONLY even if the transaction only reads"},
	GetKeysOmitsSortRO: {"sort-ro-key-untold", "redirection", "returns no key from COMMAND GETKEYS for SORT_RO"},
	PatternsGetShardMessages: {"patterns-get-shard-messages", "pubsub",
		"sends messages of shard channels to clients that subscribe to a pattern"},
	UnlinkedSpublishCrashes: {"unlinked-spublish-crashes", "pubsub",
		"crashes on SPUBLISH if it has no link to a replica of its shard"},
	GoneSubscribersCrash: {"gone-subscribers-crash", "pubsub",
		"crashes when it loses the slot of a shard channel with subscribers"},
	SmessageAsMessage: {"smessage-as-message", "pubsub",
		"sends messages of shard channels as message, not as smessage"},
	KilledSubscriberCrashes: {"killed-subscriber-crashes", "pubsub",
		"crashes when CLIENT KILL in a transaction disconnects the subscriber of a shard channel in another slot"},
}
