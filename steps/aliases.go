package steps

import (
	"io/fs"

	"github.com/clusterspec/clusterspec/steps/catalogue"
)

// Names that have moved or changed, and stay available here.

// UsageError reports an invalid request, found before anything ran.
type UsageError = catalogue.UsageError

// OwnFeatures reads the .feature files of a folder: see catalogue.OwnFeatures.
func OwnFeatures(dir string, other fs.FS) fs.FS { return catalogue.OwnFeatures(dir, other) }

// Spoken is the former name of RecordedExchange.
//
// Deprecated: use RecordedExchange.
type Spoken = RecordedExchange
