package clients

// OfDriver returns the library of a driver, given as for --client.
func OfDriver(name, spec string) Library { return program{name: name, spec: spec}.library() }
