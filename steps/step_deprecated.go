package steps

// Steps that had other words in an earlier release. Features of users may still have them; steps.md does not list them.

func (w *World) deprecatedActions() []sentence {
	return []sentence{
		{`puppet ` + played + ` answers PSYNC with a snapshot that begins with its length in which "([^"]*)" is "([^"]*)"`,
			w.sendsSnapshot(false)},
		{`puppet ` + played + ` answers PSYNC with a snapshot (?:that begins with its length|between two marks) in which` +
			` "[^"]*" is "[^"]*", of which the end is missing`, w.sendsEndlessSnapshot},
	}
}

func (w *World) deprecatedStatements() []sentence {
	return []sentence{
		{`a client that sends "([^"]*)" to node ` + one +
			` receives (only )?a snapshot (with its length|between two marks) that (has|lacks) "([^"]*)"`,
			func(requests, name, only, form, has, text string) error {
				return w.receivesSnapshot(name, requests, only, form, has, text)
			}},
	}
}
