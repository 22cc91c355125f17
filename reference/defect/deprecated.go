package defect

// Former names of constants.
//
// Deprecated: use the names on the right.
const (
	AutoIDsToldRaw         = XAddReplicatedVerbatim
	AutoclaimsStayHere     = AutoclaimNotReplicated
	BusTakesAnybody        = BusAcceptsNoCertificate
	CopiesLiveOn           = FullSyncDropsExpiry
	DeliveredIDUntold      = DeliveredIDNotReplicated
	DeliveryTimeUntold     = DeliveryTimeNotReplicated
	EvictedUntold          = EvictionNotSignalled
	ExecToldInPieces       = ExecReplicatedWithoutMulti
	ExpiredWhileDownUntold = ExpiryAtLoadNotReplicated
	FailedScriptUntold     = FailedScriptNotReplicated
	FirstKeyTold           = GetKeysReturnsFirst
	FunctionsFlushedHere   = FunctionFlushNotReplicated
	FunctionsGoHere        = FunctionDeleteNotReplicated
	FunctionsStayHere      = FunctionLoadNotReplicated
	GetdelStaysHere        = GetdelNotReplicated
	GetexPersistUntold     = GetexPersistNotReplicated
	GetexToldRelative      = GetexReplicatedRelative
	KeepTTLUntold          = KeepTTLNotReplicated
	MPopStaysHere          = MPopNotReplicated
	MigrateKeysUntold      = GetKeysOmitsMigrateKeys
	MovedOnWakesNobody     = LMoveDoesNotUnblock
	MultiBeginsAnew        = NestedMultiClearsQueue
	NoAckReadersStayHere   = NoAckConsumerNotReplicated
	OneSubscriberTold      = OneSubscriberUnsubscribed
	OneWatcherTold         = OneWatcherAborted
	PastExpiryUntold       = PastExpiryNotReplicated
	PatternsHearHere       = PatternsOnlyLocal
	ReplicaWakesNobody     = ReplicaDoesNotUnblock
	RestoreToldRelative    = RestoreReplicatedRelative
	RestoredWakesNobody    = RestoreDoesNotUnblock
	ScriptTellsFirst       = ScriptReplicatesFirstWrite
	ScriptsWakeNobody      = ScriptsDoNotUnblock
	SpopToldRaw            = SpopReplicatedVerbatim
	WaitBeginsAnew         = BlockTimeoutRestarts
	WaitLies               = WaitCountsAllReplicas
	WaitersTakeHere        = BlockedPopsNotReplicated
	WaitingReadersStayHere = BlockedReadsNotReplicated
)
