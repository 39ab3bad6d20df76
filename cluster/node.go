package cluster

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"text/template"

	"github.com/dstkit/dst"
)

// A Node is a host of the cluster. The nodes are named a, b, c and so on.
type Node struct {
	*dst.Host

	Index   int     // from 0, in the order of the names
	Peers   []*Node // the members when the node first boots, including itself
	Joining bool    // [Membership] adds it to a running cluster
}

// A configurator expands the templates of a [Spec].
type configurator struct {
	w      *dst.World
	args   string
	files  map[string]string
	picked map[string]int // by the template's name and the choices
}

// configure gives a node its arguments and files.
func (c *configurator) configure(n *Node) error {
	line, err := c.expand("Args", c.args, n)
	if err != nil {
		return err
	}
	args, err := splitArgs(line)
	if err != nil {
		return fmt.Errorf("in Args: %w", err)
	}
	n.Args(append([]string{n.Name()}, args...)...)
	n.simulator().AppendArgs(args)

	for _, path := range slices.Sorted(maps.Keys(c.files)) {
		content, err := c.expand(path, c.files[path], n)
		if err != nil {
			return err
		}
		if err := n.Disk().WriteFile(path, []byte(content)); err != nil {
			return err
		}
	}
	return nil
}

func (c *configurator) expand(name, text string, n *Node) (string, error) {
	picks := map[string]int{}
	pick := func(choices ...any) (any, error) {
		// Nodes may take different branches, so a pick is known by its place among the equal ones.
		key := fmt.Sprintf("%v in %s", choices, name)
		picks[key]++
		if picks[key] > 1 {
			key = fmt.Sprintf("%s (%d)", key, picks[key])
		}
		return c.pick(key, choices)
	}
	t, err := template.New(name).Funcs(template.FuncMap{"peers": n.formatPeers, "pick": pick, "add": add}).Parse(text)
	var result strings.Builder
	if err == nil {
		err = t.Execute(&result, n)
	}
	if err != nil {
		return "", fmt.Errorf("%w; a template can use .Name, .Addr, .Index, .Peers, .Joining, peers, pick and add", err)
	}
	return result.String(), nil
}

func add(a, b int) int { return a + b }

func (n *Node) formatPeers(format string) (string, error) {
	hasOtherVerb := strings.Contains(format, "%d") || strings.Contains(format, "%v") || strings.Contains(format, "%[")
	if !strings.Contains(format, "%s") || hasOtherVerb {
		return "", fmt.Errorf(`expected a format with %%s and no other verb, such as "%%s:7000", found %q; for other lists, use {{range .Peers}}`, format)
	}
	var list []string
	for _, peer := range n.Peers {
		list = append(list, strings.ReplaceAll(format, "%s", peer.Name()))
	}
	return strings.Join(list, ","), nil
}

func (c *configurator) pick(key string, choices []any) (any, error) {
	if len(choices) == 0 {
		return nil, errors.New("expected values to choose from, found none")
	}
	i, ok := c.picked[key]
	if !ok {
		i = c.w.Stream("cluster pick " + key).IntN(len(choices))
		c.picked[key] = i
		c.w.Logf("cluster: picked %v from %s", choices[i], key)
	}
	return choices[i], nil
}
