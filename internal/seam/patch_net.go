package seam

// netPatches make it cheap for package net to learn how its host is configured, which each process
// does anew. The resolver's logic is unchanged. See files/net/dst_shared.go.txt.
func netPatches() []Patch {
	modTime := func(function, path string) []Edit {
		return []Edit{
			{In: function, Find: "fi, err := os.Stat(" + path + ")", Replace: "modified, _, err := stat(" + path + ")"},
			{In: function, Find: "fi.ModTime()", Replace: "modified"},
			{Find: "\t\"os\"\n", Replace: ""},
		}
	}
	return []Patch{
		{File: "net/parse.go", Edits: []Edit{
			{In: "type file struct {", Find: "\tatEOF bool\n", Replace: "$0\tdstText string // the content, if file is nil\n"},
			{In: "func open(", Find: "\tfd, err := ", Replace: "\tif f := dstOpen(name); f != nil {\n\t\treturn f, nil\n\t}\n$0"},
			{In: "func open(", Find: ", false}", Replace: `, false, ""}`},
			{Find: "func (f *file) readLine() (s string, ok bool) {\n", Replace: "$0\tf.dstLoad()\n"},
			{In: "func (f *file) stat(", Find: "\tst, err := ",
				Replace: "\tif f.file == nil {\n\t\treturn dstVersion(f.dstText), int64(len(f.dstText)), nil\n\t}\n$0"},
			{In: "func stat(", Find: "\tst, err := ",
				Replace: "\tif mtime, size, ok := dstStat(name); ok {\n\t\treturn mtime, size, nil\n\t}\n$0"},
		}},
		// Package net reads small files, such as /etc/hosts, in each process. A buffer of 64 KiB
		// each time would be most of what a short world allocates.
		{File: "net/parse.go", Edits: []Edit{
			{In: "func open(", Find: "64*1024", Replace: "4*1024"},
			// After each line, std moves the rest of the file to the front, to read more behind it.
			// At the end of the file that is not needed.
			{In: "func (f *file) getLineFromData(", Find: "\t\t\tcopy(data[0:], data[i:])\n", Replace: "\t\t\tif f.atEOF {\n\t\t\t\tf.data = data[i:]\n\t\t\t\treturn\n\t\t\t}\n$0"},
		}},
		{File: "net/hosts.go", Edits: []Edit{
			{In: "func readHosts(", Find: "\ths := make(map[string]byName)\n\tis := make(map[string][]string)\n",
				Replace: "\ttype dstFile = file\n"},
			{In: "func readHosts(", Find: "\tif file != nil {\n",
				Replace: "\tparsed := dstParse(&dstHostsFiles, file, func(file *dstFile) dstHosts {\n" +
					"\ths, is := map[string]byName{}, map[string][]string{}\n$0"},
			{In: "func readHosts(", Find: "\t// Update the data cache.\n",
				Replace: "\treturn dstHosts{hs, is}\n\t})\n\ths, is := parsed.byName, parsed.byAddr\n$0"},
		}},
		{File: "net/dnsconfig_unix.go", Edits: []Edit{
			{In: "func dnsReadConfig(", Find: "\tfile, err := open(filename)\n", Replace: ""},
			{In: "func dnsReadConfig(", Find: "fi, err := file.file.Stat()", Replace: "modified, _, err := file.stat()"},
			{In: "func dnsReadConfig(", Find: "fi.ModTime()", Replace: "modified"},
			{Find: "func dnsReadConfig(filename string) *dnsConfig {\n",
				Replace: "$0\treturn dstReadResolv(filename)\n}\n\nfunc dstParseResolv(file *file, err error) *dnsConfig {\n"},
		}},
		{File: "net/dnsclient_unix.go", Edits: modTime("func (conf *resolverConfig) tryUpdate(", "name")},
		{File: "net/nss.go", Edits: append(modTime("func (conf *nsswitchConfig) tryUpdate(", "nssConfigPath"),
			Edit{In: "func parseNSSConfFile(", Find: "parseNSSConf(f)", Replace: "dstParseNSS(f)"},
		)},
		{File: "net/addrselect.go", Edits: []Edit{
			{In: "func srcAddrs(", Find: "\t\tdst.IP = ",
				Replace: "\t\tif from, ok := dstSource(addrs[i]); ok {\n\t\t\tsrcs[i] = from\n\t\t\tcontinue\n\t\t}\n$0"},
		}},
		{File: "net/ipsock_posix.go", Edits: []Edit{
			{Find: "func (p *ipStackCapabilities) probe() {\n", Replace: "$0\tif dstOnHost() && dstKernel.DualStack() {\n" +
				"\t\tp.ipv4Enabled, p.ipv6Enabled, p.ipv4MappedIPv6Enabled = true, true, true\n\t\treturn\n\t}\n"},
		}},
		// Processes share the built-in tables until they read /etc/services or /etc/protocols.
		{File: "net/lookup.go", Edits: []Edit{
			sharedValue("services", "dstServices"), sharedValue("protocols", "dstProtocols"),
		}},
		{File: "net/port_unix.go", Edits: []Edit{{Find: "\tdefer file.close()\n", Replace: "$0\tdstOwnServices()\n"}}},
		{File: "net/lookup_unix.go", Edits: []Edit{{Find: "\tdefer file.close()\n", Replace: "$0\tdstOwnProtocols()\n"}}},
	}
}
