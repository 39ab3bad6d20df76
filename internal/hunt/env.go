package hunt

import (
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/base/customary"
	"github.com/dstkit/dst/internal/base/secret"
	"github.com/dstkit/dst/internal/rerun"
	"github.com/dstkit/dst/internal/textfile/dotenv"
)

// maxFileEnv bounds the bytes of the variables from files. The request of a test binary holds them,
// and is itself one variable, which Linux limits to 128 KiB.
const maxFileEnv = 48 << 10

// An envFile is the result of reading a file of variables, which may be a pipe.
type envFile struct {
	env []string
	err error
}

// FindSecrets adds the user's variables, arguments and files to package secret. The files of a downloaded
// module and the hunt's later guesses are public. The hunt filters its pages and baseline; the caller
// must filter all other output.
func (s *Settings) FindSecrets() {
	s.secrets = secret.Share()
	secret.AddVariables(inherited(s.Env...)...)
	secret.AddArguments(s.Args...)
	for _, c := range s.Copies {
		secret.AddPath(c.From)
	}
	s.envFiles = map[string]envFile{}
	for _, name := range s.EnvFiles {
		env, err := dotenv.Read(name)
		if !os.IsNotExist(err) {
			s.envFiles[name] = envFile{env, err}
			secret.AddVariables(env...)
		}
	}
}

// resolve finds the files that the flags name, and completes the servers. Dir is that of a downloaded
// module, or "".
func (s *Settings) resolve(dir string) error {
	s.fileEnv, s.copies = nil, nil
	for _, c := range s.Copies {
		abs, err := c.resolve(dir)
		if err != nil {
			return err
		}
		s.copies = append(s.copies, abs)
	}
	for _, name := range s.EnvFiles {
		file, read := s.envFiles[name]
		if !read {
			file.env, file.err = dotenv.Read(userFile(dir, name))
		}
		if file.err != nil {
			return fmt.Errorf("-env-file: %w", file.err)
		}
		s.fileEnv = override(s.fileEnv, file.env)
	}
	if size := len(strings.Join(s.fileEnv, "")); size > maxFileEnv {
		return fmt.Errorf("-env-file: expected at most %d bytes of variables, found %d; let the tests read large values from files", maxFileEnv, size)
	}
	return s.With.resolve(dir, s.variables())
}

// variables returns the tests' variables from the flags -env-file and -env, as NAME=value.
func (s *Settings) variables() []string { return override(s.fileEnv, inherited(s.Env...)) }

// allVariables is like variables, but includes those that describe the servers.
func (s *Settings) allVariables() []string {
	var addresses []customary.Address
	for _, server := range s.With.Servers {
		addresses = append(addresses, server.Published())
	}
	return override(customary.Variables(addresses), s.variables())
}

// realVariables returns those of the variables that the real process of a test binary needs, in which
// the runtime and the descriptors of protocol buffers are initialized. A file may set ones such as
// HOME and LD_PRELOAD, which must stay on the simulated host.
func (s *Settings) realVariables() []string {
	forGo := slices.DeleteFunc(slices.Clone(s.fileEnv), func(v string) bool {
		return !slices.Contains([]string{"GODEBUG", "GOLANG_PROTOBUF_REGISTRATION_CONFLICT"}, nameOf(v))
	})
	return override(forGo, inherited(s.Env...))
}

func nameOf(variable string) string {
	name, _, _ := strings.Cut(variable, "=")
	return name
}

// defines reports whether a list of variables has a name.
func defines(env []string, name string) bool {
	return slices.ContainsFunc(env, func(v string) bool { return nameOf(v) == name })
}

// override returns the variables of both lists. Those of the second one win.
func override(env, others []string) []string {
	return append(slices.DeleteFunc(slices.Clone(env), func(v string) bool { return defines(others, nameOf(v)) }), others...)
}

// inherited returns the variables as NAME=value. A bare name has the value that it has in this
// process, and is left out if it has none.
func inherited(variables ...string) (env []string) {
	for _, v := range variables {
		if strings.Contains(v, "=") {
			env = append(env, v)
		} else if value, ok := os.LookupEnv(v); ok {
			env = append(env, v+"="+value)
		}
	}
	return env
}

// describesMachine reports whether a variable is about the real machine or terminal. Libraries read
// such variables routinely, and their values would be wrong on the host.
func describesMachine(name string) bool {
	return strings.HasSuffix(strings.ToUpper(name), "_PROXY") || strings.HasPrefix(name, "SSL_CERT_") || strings.HasPrefix(name, "XDG_") ||
		slices.Contains([]string{"TMPDIR", "GOTMPDIR", "GOROOT", "GOPATH", "TERM", "COLORTERM", "SHELL"}, name)
}

// withheld returns the names of the variables that the tests would have seen under go test.
func withheld(tests []*Test) (names []string) {
	for _, t := range tests {
		names = merge(names, t.unset)
	}
	return slices.DeleteFunc(names, func(name string) bool {
		return os.Getenv(name) == "" && !rerun.SetOutside(name) || describesMachine(name)
	})
}
