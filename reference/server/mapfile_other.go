//go:build !unix

package server

import (
	"errors"
	"os"
)

// On this system, files and spools are in memory as a whole.

func mapFile(*os.File, int) ([]byte, error) { return nil, errors.ErrUnsupported }
func namelessFile(string) (*os.File, error) { return nil, errors.ErrUnsupported }
func unmapFile([]byte)                      {}
func dropPages([]byte)                      {}
