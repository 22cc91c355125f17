// Package features holds the suite: scenarios in prose, one folder for each area, one file for each section of the
// specification; the ladder they stand on, and the profiles that say what holds for which server.
package features

import "embed"

// FS holds the feature files ("redirection/moved.feature"), ladder.yaml, profiles.yaml and known-bugs.yaml.
//
//go:embed */*.feature ladder.yaml former-rungs.yaml profiles.yaml known-bugs.yaml
var FS embed.FS

// Libraries holds the features that judge client libraries ("clients/library/routing.feature"), and profiles.yaml.
//
//go:embed clients/library/*.feature profiles.yaml
var Libraries embed.FS
