package event

import (
	"regexp"
	"slices"
	"strings"
)

// transport matches the name of a function that says no more than that it passes on a message, such
// as WriteTo or rawSendMsgPacket, and the names of its closures.
var transport = regexp.MustCompile(`(?i)\.(write|read|send|recv|receive|flush|encode|decode|do|raw|and|to|from|next|all|full|` +
	`msg|message|packet|datagram|frame|data|bytes|buffer|buf|batch|udp|tcp|conn|address|addr|port|locked|async|_)+(\.func[0-9.]+)?$`)

// Messenger returns the function that best identifies a message which a stack is sending or reading:
// the innermost one of the program that is no mere transport. It returns "" if there is none.
func Messenger(pcs []uintptr) string {
	stack := ProgramStack(pcs)
	if i := slices.IndexFunc(stack, func(f Frame) bool {
		return !transport.MatchString(f.Function) && !strings.HasPrefix(f.Function, "golang.org/x/net/internal/")
	}); i > 0 {
		stack = stack[i:]
	}
	return Innermost(stack).Func()
}
