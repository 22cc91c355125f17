package protocol

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"
)

// Command is `clusterspec spec`: the book on the command line.
func Command() *cobra.Command {
	var html string
	var found []Requirement
	cmd := &cobra.Command{
		Use:   "spec [WORD]...",
		Short: "Print the requirements of the Redis Cluster protocol, or write its description as one page",
		Example: `  clusterspec spec                      # all requirements
  clusterspec spec CLAIM-3              # one of them; clusterspec explain CLAIM-3 shows more
  clusterspec spec epoch                # those that mention epochs
  clusterspec spec --html protocol.html # the whole description, for a browser`,
		Args: func(_ *cobra.Command, words []string) (err error) { // no match is a usage error
			found, err = search(words)
			return err
		},
		RunE: func(cmd *cobra.Command, _ []string) error {
			if html != "" {
				return writePage(html)
			}
			return printRequirements(cmd.OutOrStdout(), found)
		},
	}
	cmd.Flags().StringVar(&html, "html", "",
		"write the whole description to this file, as a page that works offline")
	return cmd
}

// search returns the requirement with this id, or those that contain all the words.
func search(words []string) (found []Requirement, err error) {
	all, err := Requirements()
	if err != nil {
		return nil, err
	}
	for _, r := range all {
		if len(words) == 1 && strings.EqualFold(r.ID, words[0]) {
			return []Requirement{r}, nil
		}
		if r.mentions(words) {
			found = append(found, r)
		}
	}
	if len(found) == 0 {
		query := strings.Join(words, " ")
		return nil, cmp.Or(UnknownID(query),
			fmt.Errorf("no requirement mentions %q; clusterspec spec lists them all", query))
	}
	return found, nil
}

// printRequirements prints a line for each, or adds their scenarios if there are few.
func printRequirements(out io.Writer, found []Requirement) error {
	const few = 3
	if len(found) <= few {
		for _, r := range found {
			fmt.Fprintf(out, "%s  %s\n%s\n\nclusterspec run --id %s\n\n", r.ID, r.When(), r.Text,
				strings.Join(r.ProvedBy, " --id "))
		}
		return nil
	}
	const padding = 2
	table := tabwriter.NewWriter(out, 0, 0, padding, ' ', 0)
	for _, r := range found {
		fmt.Fprintf(table, "%s\t%s\t%s\n", r.ID, r.When(), r.Text)
	}
	return table.Flush()
}

// When returns the level and the first version: "MUST since 7.0".
func (r Requirement) When() string {
	if r.Since == "" {
		return r.Level
	}
	return r.Level + " since " + r.Since
}

func (r Requirement) mentions(words []string) bool {
	text := strings.ToLower(r.ID + " " + r.Text + " " + strings.Join(r.ProvedBy, " "))
	for _, word := range words {
		if !strings.Contains(text, strings.ToLower(word)) {
			return false
		}
	}
	return true
}

func writePage(file string) error {
	page, err := os.Create(file)
	if err != nil {
		return fmt.Errorf("writing the description of the protocol: %w", err)
	}
	if err := WriteHTML(page); err != nil {
		page.Close()
		return err
	}
	return page.Close()
}
