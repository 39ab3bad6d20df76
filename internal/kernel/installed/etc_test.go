//go:build linux

package installed

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/dstkit/dst/sched"
	"github.com/dstkit/dst/simfs"
)

func TestMovedToEtc(t *testing.T) {
	for _, c := range []struct {
		link, target string
		want         bool
	}{
		{"/usr/lib/jvm/java-17/conf/net.properties", "/etc/java-17-openjdk/net.properties", true},
		{"/usr/share/zoneinfo/localtime", "/etc/localtime", false},
		{"/usr/lib/ssl/openssl.cnf", "/etc/ssl/openssl.cnf", false},
		{"/usr/lib/x/a", "/etc/x/../pki/key", false},
		{"/usr/bin/java", "/etc/alternatives/java", false},
		{"/etc/alternatives/my.cnf", "/etc/mysql/mariadb.cnf", false},
		{"/home/me/bin/a", "/etc/ssh/sshd_config", false},
		{"/usr/lib/x/a", "/var/lib/x/a", false},
	} {
		if got := movedToEtc(c.link, c.target); got != c.want {
			t.Errorf("%s -> %s: got %v", c.link, c.target, got)
		}
	}
}

func TestLinkIntoEtc(t *testing.T) {
	var link, target string
	for _, pattern := range []string{"/usr/lib/python3*/sitecustomize.py", "/usr/lib/jvm/*/conf/security/java.security"} {
		paths, _ := filepath.Glob(pattern) // the patterns are valid
		for _, path := range paths {
			if to, err := os.Readlink(path); err == nil && movedToEtc(path, to) && Stat(to) != nil {
				link, target = path, to
			}
		}
	}
	if link == "" {
		t.Skip("needs Debian's Python or JDK")
	}
	for _, own := range []bool{false, true} {
		disk := simfs.New(sched.New(1), "a")
		v := &View{disk, new(Manifest)}
		if v.mountSystem(); own {
			disk.Generate(target, func() []byte { return nil })
		}
		n, errno := disk.Lookup(disk.Root(), link, true)
		if errno != 0 || (n.External() == nil) != own {
			t.Fatalf("with the host's own file %v: %s is %v, %v", own, link, n, errno)
		}
		recorded := slices.ContainsFunc(*v.Manifest, func(b Binary) bool { return b.Path == target })
		if _, errno := disk.Lookup(disk.Root(), target, true); recorded == own || (errno == 0) != own {
			t.Errorf("with the host's own file %v: %s is recorded: %v; its lookup: %v", own, target, recorded, errno)
		}
	}
}
