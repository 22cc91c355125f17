package judge

// The ids of the rules that several packages refer to. They are stored in reports.
const (
	RuleNoCrash = "no-crash"
	RuleNoHang  = "no-hang"
	// RuleForms is broken if the nodes do not form the cluster that a scenario begins with.
	RuleForms = "cluster-forms"
	// RuleAnswers is broken if a request gets no reply. The value is TimedOut or Closed.
	RuleAnswers = "request-answered"
)

// The values of a failure of RuleAnswers.
const (
	TimedOut = "timeout"
	Closed   = "closed"
)
