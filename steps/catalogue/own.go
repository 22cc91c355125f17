package catalogue

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing/fstest"

	"github.com/clusterspec/clusterspec/internal/knownbug"
	"github.com/clusterspec/clusterspec/reports/userfile"
)

// ownFeatures are a user's own features. Their scenarios need no tags: the id comes from the file and the position, and
// unknown tags are allowed.
type ownFeatures struct {
	fs.FS
	err error
}

// suiteData lists the files of a suite other than features.
var suiteData = []string{"ladder.yaml", "profiles.yaml", knownbug.File}

var (
	// sideFile matches the files that macOS and Emacs put next to a file.
	sideFile = regexp.MustCompile(`^\.[_#]`)
	// misnamedFeature matches the names that a feature gets from a file dialog.
	misnamedFeature = regexp.MustCompile(`(?i)\.feature(\.txt)?$`)
	// lineEnd matches the line ends of other systems. Gherkin does not know a single CR.
	lineEnd = regexp.MustCompile(`\r\n?`)
)

// OwnFeatures reads the .feature files below a folder. The ladder, the profiles and the known bugs come from other,
// unless the folder has its own.
func OwnFeatures(dir string, other fs.FS) fs.FS {
	own := fstest.MapFS{}
	found := 0
	if _, err := os.Stat(dir); err != nil {
		return &ownFeatures{own, &UsageError{fmt.Sprintf("reading the features: %v", err)}}
	}
	err := fs.WalkDir(os.DirFS(dir), ".", func(name string, entry fs.DirEntry, err error) error {
		isFeature := path.Ext(name) == ".feature"
		switch {
		case err != nil || entry.IsDir() || sideFile.MatchString(entry.Name()):
			return err
		case !isFeature && misnamedFeature.MatchString(name):
			return fmt.Errorf("%s would not run; rename it so that it ends in .feature", name)
		case !isFeature && !slices.Contains(suiteData, name):
			return nil
		}
		text, err := userfile.Read(path.Join(dir, name))
		if err == nil && isFeature {
			found++
			text = lineEnd.ReplaceAll(text, []byte("\n"))
			err = checkNothingDropped(name, text)
		}
		own[name] = &fstest.MapFile{Data: text}
		return err
	})
	if err == nil && found == 0 {
		err = errors.New("it has no file that ends in .feature")
	}
	if err != nil {
		return &ownFeatures{own, &UsageError{fmt.Sprintf("reading the features of %s: %v", dir, err)}}
	}
	return withSuiteData(own, other)
}

// OwnFeature is like OwnFeatures for the text of a single file.
func OwnFeature(name, text string, other fs.FS) fs.FS {
	return withSuiteData(fstest.MapFS{name: {Data: []byte(text)}}, other)
}

func withSuiteData(own fstest.MapFS, other fs.FS) fs.FS {
	for _, name := range suiteData {
		if text, err := fs.ReadFile(other, name); err == nil && own[name] == nil {
			own[name] = &fstest.MapFile{Data: text}
		}
	}
	return &ownFeatures{own, nil}
}

// complete sets what the tags of a user's scenario do not: level must, the file's name as area, and its position as id.
func (s *Scenario) complete(number int) {
	name := strings.TrimSuffix(s.Feature, ".feature")
	if s.Area == "" {
		s.Area, _, _ = strings.Cut(name, "/")
	}
	if s.Level == "" {
		s.Level = "must"
	}
	if s.ID == "" {
		s.ID = fmt.Sprintf("%s/%d", name, number)
	}
}
