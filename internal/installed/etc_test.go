package installed

import "testing"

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
