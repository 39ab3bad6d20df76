package autocall

import (
	"cmp"
	"context"
	"fmt"
	"iter"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/dstkit/dst/internal/base/calls"
	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event"
)

var (
	contextType = reflect.TypeFor[context.Context]()
	errorType   = reflect.TypeFor[error]()
	bytesType   = reflect.TypeFor[[]byte]()
	stringType  = reflect.TypeFor[string]()
)

// A surface is the set of methods that a client leads to. It follows from the types alone, and does not
// change once it is attached to a profile.
type surface struct {
	*examples
	client   reflect.Type
	all      []*method
	plumbing []*method                       // of streams, which only a listed call uses
	methods  map[reflect.Type][]*method      // of the client and of objects
	choices  map[reflect.Type][]choice       // of the structs in arguments
	enums    map[reflect.Type][]int64        // the values that each declares
	oneofs   map[reflect.Type][]reflect.Type // the wrappers that a protobuf field of each type can hold
	types    map[string]reflect.Type         // that an interface can hold, by their names in a value
	skip     map[string]bool                 // whether each name of API.Skip was found
	visited  map[reflect.Type]bool           // by describe

	unfillable error // about a message among the arguments
}

// A method is one that may be called.
type method struct {
	*calls.Method
	goName    string       // such as "Put", or "Users.Get" for a service in a field of the client
	signature reflect.Type // without the receiver
	opens     bool         // it returns an object
}

// of returns the method of a receiver.
func (m *method) of(receiver reflect.Value) (reflect.Value, error) {
	field, name, isInField := strings.Cut(m.goName, ".")
	if !isInField {
		return receiver.MethodByName(m.goName), nil
	}
	service := reflect.Indirect(receiver).FieldByName(field)
	switch {
	case service.Kind() == reflect.Struct && service.CanAddr():
		service = service.Addr()
	case service.Kind() != reflect.Struct && service.IsNil():
		return service, fmt.Errorf("the client's field %s is nil", field)
	}
	return service.MethodByName(name), nil
}

func (m *method) takesContext() bool {
	return slices.Contains(slices.Collect(m.signature.Ins()), contextType)
}

func newSurface(client reflect.Type, skip []string, e *examples) (*surface, error) {
	s := &surface{
		examples: e, client: client, types: maps.Clone(e.types),
		methods: map[reflect.Type][]*method{},
		choices: map[reflect.Type][]choice{},
		enums:   map[reflect.Type][]int64{},
		oneofs:  map[reflect.Type][]reflect.Type{},
		skip:    map[string]bool{},
		visited: map[reflect.Type]bool{},
	}
	for _, name := range skip {
		s.skip[name] = false
	}
	s.methods[client] = nil
	s.addMethods(client, methodsOf(client), "")
	s.addMethods(client, servicesOf(client), "")
	for _, name := range skip {
		if !s.skip[name] {
			return nil, fmt.Errorf("API.Skip: expected the name of a method, such as %s, found %q", text.List(s.names()[:min(len(s.all), 2)]), name)
		}
	}
	for _, m := range s.all {
		s.describe(m.signature)
		if s.unfillable != nil {
			return nil, fmt.Errorf("cannot fill the request of %s: %w; use the types of protoc-gen-go, or list the method in API.Skip", m.Name, s.unfillable)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(e.types)) {
		s.describe(e.types[name])
	}
	if len(s.all) == 0 {
		return nil, fmt.Errorf("expected a client with exported methods, found none in %v, apart from Close and those of API.Skip", client)
	}
	slices.SortFunc(s.all, func(a, b *method) int { return strings.Compare(a.Name, b.Name) })
	return s, nil
}

// addMethods adds the methods of a type, and of the objects that those return.
func (s *surface) addMethods(t reflect.Type, methods iter.Seq2[string, reflect.Type], prefix string) {
	closer := "Close"
	if t != s.client {
		closer, _ = closerOf(t)
	}
	for goName, signature := range methods {
		name := prefix + goName
		if _, isSkipped := s.skip[name]; isSkipped {
			s.skip[name] = true
			continue
		}
		if goName == closer {
			continue
		}
		m := &method{Method: &calls.Method{Name: name}, goName: goName, signature: signature}
		if isPlumbing(t, goName) {
			s.plumbing = append(s.plumbing, m)
		} else {
			s.all = append(s.all, m)
		}
		s.methods[t] = append(s.methods[t], m)
		for out := range signature.Outs() {
			if out == s.client || !isObject(out) {
				continue
			}
			m.opens = true
			if _, isKnown := s.methods[out]; !isKnown {
				s.methods[out] = nil
				s.addMethods(out, methodsOf(out), s.prefixOf(out))
			}
		}
	}
}

// prefixOf returns the start of the names of a type's methods. Two packages may have the same name.
func (s *surface) prefixOf(t reflect.Type) string {
	prefix := strings.TrimPrefix(typeName(t), "*") + "."
	for slices.ContainsFunc(s.all, func(m *method) bool { return strings.HasPrefix(m.Name, prefix) }) {
		prefix = "_" + prefix
	}
	return prefix
}

// methodsOf yields the exported methods of a type, with their signatures.
func methodsOf(t reflect.Type) iter.Seq2[string, reflect.Type] {
	return func(yield func(string, reflect.Type) bool) {
		_, embedsMutex := t.MethodByName("TryLock")
		for m := range t.Methods() {
			signature := m.Type
			if t.Kind() != reflect.Interface {
				signature = reflect.Zero(t).Method(m.Index).Type()
			}
			isHidden := !m.IsExported() || embedsMutex && isOfMutex(m.Name, signature)
			if !isHidden && !yield(m.Name, signature) {
				return
			}
		}
	}
}

func hasMethod(t reflect.Type, name string) bool {
	_, ok := t.MethodByName(name)
	return ok
}

// isOfMutex reports whether a method has the name and signature of one of sync.RWMutex. A type that embeds
// a mutex exports those by accident.
func isOfMutex(name string, signature reflect.Type) bool {
	own := reflect.ValueOf(new(sync.RWMutex)).MethodByName(name)
	return own.IsValid() && own.Type() == signature
}

// servicesOf yields the methods of the fields of a client that groups its calls, as in client.Users.Get.
func servicesOf(client reflect.Type) iter.Seq2[string, reflect.Type] {
	isPointer := client.Kind() == reflect.Pointer
	if isPointer {
		client = client.Elem()
	}
	return func(yield func(string, reflect.Type) bool) {
		if client.Kind() != reflect.Struct {
			return
		}
		for _, f := range fieldsOf(client) {
			service := f.Type
			if service.Kind() == reflect.Struct && isPointer {
				service = reflect.PointerTo(service)
			}
			isService := isObject(service) || f.Type.Kind() == reflect.Struct && isObject(reflect.PointerTo(f.Type))
			if f.Anonymous || !isService || isStandard(service) {
				continue
			}
			for name, signature := range methodsOf(service) {
				isRequest := slices.Contains(slices.Collect(signature.Outs()), errorType)
				if isRequest && name != "Close" && !yield(f.Name+"."+name, signature) {
					return
				}
			}
		}
	}
}

// isObject tells a handle, such as a stream or a transaction, from data that has methods.
func isObject(t reflect.Type) bool {
	_, isMessage := t.MethodByName("ProtoMessage")
	isHandle := t.Kind() == reflect.Pointer || t.Kind() == reflect.Interface || isStream(t)
	if !isHandle || isMessage || t.Implements(errorType) {
		return false
	}
	if _, closes := closerOf(t); closes {
		return true
	}
	for _, signature := range methodsOf(t) {
		takesContext := slices.Contains(slices.Collect(signature.Ins()), contextType)
		if !isStandard(t) && (takesContext || isShared(t)) {
			return true
		}
	}
	return false
}

// isStandard reports whether a type, or the one that it points to, is from the standard library.
func isStandard(t reflect.Type) bool {
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	isInProgram := event.Frame{Function: t.PkgPath() + ".T"}.InProgram()
	return !isInProgram && !strings.Contains(t.PkgPath(), ".")
}

// isOpaque reports whether a type hides all of its content, so that no literal can give a value of it.
func isOpaque(t reflect.Type) bool {
	if t.Kind() != reflect.Struct {
		return t.Kind() == reflect.Interface
	}
	_, isMessage := reflect.PointerTo(t).MethodByName("ProtoMessage")
	return !isMessage && t.NumField() > 0 && len(fieldsOf(t)) == 0
}

// fieldsOf returns the fields of a struct that a caller may set.
func fieldsOf(t reflect.Type) []reflect.StructField {
	var fields []reflect.StructField
	for f := range t.Fields() {
		if f.IsExported() && !strings.HasPrefix(f.Name, "XXX_") { // older protobuf code has such fields
			fields = append(fields, f)
		}
	}
	return fields
}

// describe notes the fields, the wrappers and the enums that are parts of a type, or of a function's parameters.
func (s *surface) describe(t reflect.Type) {
	if s.visited[t] {
		return
	}
	s.visited[t] = true
	switch t.Kind() {
	case reflect.Pointer, reflect.Slice, reflect.Array, reflect.Map:
		s.describe(t.Elem())
	case reflect.Func:
		for in := range t.Ins() {
			s.describe(in)
		}
	case reflect.Int32:
		s.enums[t] = enumValues(t)
	case reflect.Struct:
		choices, err := choicesOf(t)
		s.choices[t] = choices
		s.unfillable = cmp.Or(s.unfillable, err)
		for _, f := range fieldsIn(choices) {
			s.describe(f.Type)
			if f.Tag.Get("protobuf_oneof") != "" {
				s.addWrappers(f.Type, wrappersOf(t))
			}
		}
	}
}

func (s *surface) addWrappers(oneof reflect.Type, wrappers []any) {
	for _, wrapper := range wrappers {
		if t := reflect.TypeOf(wrapper); t.Implements(oneof) {
			s.oneofs[oneof] = append(s.oneofs[oneof], t)
			s.types[literalName(t)] = t
			s.describe(t)
		}
	}
}

func (s *surface) names() []string {
	var names []string
	for _, m := range s.all {
		names = append(names, m.Name)
	}
	return names
}

// attach gives the methods what a profile knows about them, and returns its arguments that do not fit.
func (s *surface) attach(p *calls.Profile) []calls.Stale {
	var stale []calls.Stale
	for _, m := range s.all {
		m.Method = cmp.Or(p.Method(m.Name), m.Method)
		for _, example := range m.Works {
			if _, err := (builder{surface: s}).arguments(m.signature, example); err != nil {
				stale = append(stale, calls.Stale{Method: m.Name, Arguments: example.Arguments(), Err: err})
			}
		}
	}
	return stale
}

// importPath matches the directories of a package, which the name of a generic type includes.
var importPath = regexp.MustCompile(`[\w.~-]+/`)

// typeName returns a type as source code has it.
func typeName(t reflect.Type) string {
	name := t.String()
	if strings.Contains(name, "/") {
		name = importPath.ReplaceAllString(name, "")
	}
	name = strings.ReplaceAll(name, "interface {}", "any")
	return strings.ReplaceAll(name, "[]uint8", "[]byte")
}

// literalName returns the text that starts a composite literal or a conversion of a type.
func literalName(t reflect.Type) string {
	if t.Kind() == reflect.Pointer {
		return "&" + typeName(t.Elem())
	}
	return typeName(t)
}
