//go:build !linux

package load

import "errors"

const hasEpoll = false

func newEpoll() (network, error) { return nil, errors.ErrUnsupported }
