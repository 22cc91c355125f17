package defect

// Former names of constants.
//
// Deprecated: use the names on the right.
const (
	AccessExpiresHere      = LazyExpiryNotReplicated
	AnybodyAnswers         = AcceptsPongOfAnyNode
	AnybodyPauses          = PausesForAnyNode
	AutoIDsToldRaw         = XAddReplicatedVerbatim
	AutoclaimsStayHere     = AutoclaimNotReplicated
	BusTakesAnybody        = BusAcceptsNoCertificate
	CopiesLiveOn           = FullSyncDropsExpiry
	CopyTellsReplicas      = MigrateCopyDeletesOnReplicas
	DeliveredIDUntold      = DeliveredIDNotReplicated
	DeliveryTimeUntold     = DeliveryTimeNotReplicated
	EvictedUntold          = EvictionNotSignalled
	ExecToldInPieces       = ExecReplicatedWithoutMulti
	ExpiredWhileDownUntold = ExpiryAtLoadNotReplicated
	ExpiryStaysHere        = ExpiryNotReplicated
	FailNotTold            = FailNotBroadcast
	FailedScriptUntold     = FailedScriptNotReplicated
	FirstKeyTold           = GetKeysReturnsFirst
	FirstStoreTold         = GetKeysReturnsFirstStore
	ForceAsksNobody        = ForceSkipsElection
	ForgetsAnybody         = ForgetsOwnPrimary
	ForgivenByHearsay      = GossipClearsFail
	FunctionsFlushedHere   = FunctionFlushNotReplicated
	FunctionsGoHere        = FunctionDeleteNotReplicated
	FunctionsStayHere      = FunctionLoadNotReplicated
	GetdelStaysHere        = GetdelNotReplicated
	GetexPersistUntold     = GetexPersistNotReplicated
	GetexToldRelative      = GetexReplicatedRelative
	HearsayCountsAsPong    = GossipCountsAsPong
	HostnameNotTold        = HostnameNotSent
	KeepTTLUntold          = KeepTTLNotReplicated
	LCSKeysUntold          = GetKeysOmitsLCS
	MPopStaysHere          = MPopNotReplicated
	MigrateKeyUntold       = GetKeysOmitsMigrateKey
	MigrateKeysUntold      = GetKeysOmitsMigrateKeys
	MostDataOrNobody       = VotesOnlyForMostData
	MovedOnWakesNobody     = LMoveDoesNotUnblock
	MultiBeginsAnew        = NestedMultiClearsQueue
	NoAckReadersStayHere   = NoAckConsumerNotReplicated
	NoFailoverForAnybody   = NoFailoverBlocksManual
	OneSubscriberTold      = OneSubscriberUnsubscribed
	OneWatcherTold         = OneWatcherAborted
	PastExpiryUntold       = PastExpiryNotReplicated
	PatternsHearHere       = PatternsOnlyLocal
	PublishStaysHere       = PublishNotBroadcast
	ReplicaWakesNobody     = ReplicaDoesNotUnblock
	ReplicasTellNoFailure  = ReplicasDoNotBroadcastFail
	RestoreToldRelative    = RestoreReplicatedRelative
	RestoredWakesNobody    = RestoreDoesNotUnblock
	RivalsNotTold          = OffsetNotSentToSiblings
	ScriptTellsFirst       = ScriptReplicatesFirstWrite
	ScriptsWakeNobody      = ScriptsDoNotUnblock
	SiblingStartsAnew      = SiblingDiscardsDataAge
	SiblingsUntold         = SPublishSkipsSiblings
	SortROKeyUntold        = GetKeysOmitsSortRO
	SparesToAnybody        = SparesMigrateToAnyPrimary
	SpopToldRaw            = SpopReplicatedVerbatim
	StoresStayHere         = StoresNotReplicated
	ToldForgetsOnce        = ForgottenReturnsByGossip
	WaitBeginsAnew         = BlockTimeoutRestarts
	WaitLies               = WaitCountsAllReplicas
	WaitersTakeHere        = BlockedPopsNotReplicated
	WaitingReadersStayHere = BlockedReadsNotReplicated
)
