package steps

// Steps that were reworded after a release. They still work in the features of users; docs/steps.md does not list them.

func (w *World) deprecatedActions() []sentence {
	return []sentence{
		{`puppet ` + puppetName +
			` answers PSYNC with a snapshot that begins with its length in which "([^"]*)" is "([^"]*)"`,
			w.sendsSnapshot(false)},
		{`puppet ` + puppetName +
			` answers PSYNC with a snapshot (?:that begins with its length|between two marks) in which` +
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
