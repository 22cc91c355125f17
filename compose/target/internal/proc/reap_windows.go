package proc

// Reap does nothing: Windows has no zombies.
func Reap(int) {}
