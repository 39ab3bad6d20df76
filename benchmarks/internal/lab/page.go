package lab

import (
	"fmt"
	"os"
	"strings"
)

const tableEnd = "<!-- end of table -->\n"

func tableBegin(command string) string { return "<!-- table: " + command + " -->\n" }

// Marked returns a table between the comments that name the command that writes it.
func Marked(command, table string) string { return tableBegin(command) + table + tableEnd }

// ReplaceTable replaces the command's table in a Markdown file.
func ReplaceTable(file, command, table string) error {
	page, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	head, rest, _ := strings.Cut(string(page), tableBegin(command))
	_, tail, ok := strings.Cut(rest, tableEnd)
	if !ok {
		return fmt.Errorf("expected the lines %q and %q in %s", tableBegin(command), tableEnd, file)
	}
	return os.WriteFile(file, []byte(head+Marked(command, table)+tail), 0o666)
}

// Row returns a line of a Markdown table.
func Row(cells ...string) string { return "| " + strings.Join(cells, " | ") + " |\n" }

// Header returns the first two lines of a Markdown table.
func Header(cells ...string) string {
	return Row(cells...) + strings.Repeat("|---", len(cells)) + "|\n"
}
