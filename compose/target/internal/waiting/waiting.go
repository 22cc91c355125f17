// Package waiting carries the function that tells the user what a target is waiting for.
package waiting

import "context"

type key struct{}

// With returns a context that carries notify.
func With(ctx context.Context, notify func(string)) context.Context {
	return context.WithValue(ctx, key{}, notify)
}

// Notify tells the user, if the context has a way to.
func Notify(ctx context.Context, text string) {
	if notify, wanted := ctx.Value(key{}).(func(string)); wanted {
		notify(text)
	}
}
