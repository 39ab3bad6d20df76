//go:build dst

package calibration_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/dynamicpb"
	"google.golang.org/protobuf/types/known/structpb"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/autocall"
	"github.com/dstkit/dst/examples/grpc/calibration/pb"
	"github.com/dstkit/dst/internal/tests/child"
)

// register adds a child that calls a client without a server.
func register[C any](name string, examples ...any) {
	api := autocall.API[*C]{Ready: func(context.Context, *C) error { return nil }, Examples: examples}
	child.Tests[name] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			w.Host("client").Clients(dst.Workload{Until: 2 * time.Second}, api.Ops(w, new(C))...).Wait()
		})
	}
}

func init() {
	register[fragile]("fragile")
	register[sessions]("sessions", pb.Opaque_builder{Children: map[string]*pb.Opaque{
		"login": pb.Opaque_builder{SessionId: new("secret"), Count: new(int32(0))}.Build(),
	}}.Build())
	register[strict]("strict")
	register[dynamic]("dynamic")
}

// Each method of fragile panics for one kind of field.
type fragile struct{}

func panicIf(isBad bool, message string) {
	if isBad {
		panic(message)
	}
}

func (*fragile) Zero(r *pb.Opaque)   { panicIf(r.HasCount() && r.GetCount() == 0, "zero") }
func (*fragile) List(r *pb.Opaque)   { panicIf(slices.Contains(r.GetOps(), pb.Op_SWAP), "list") }
func (*fragile) Known(r *pb.Opaque)  { panicIf(r.GetTtl().GetSeconds() > 0, "known") }
func (*fragile) Bytes(r *pb.Opaque)  { panicIf(r.HasBuild_(), "bytes") }
func (*fragile) Nested(r *pb.Opaque) { panicIf(r.GetHybrid().GetOp() == pb.Op_SWAP, "nested") }
func (*fragile) Name(r *pb.Opaque)   { panicIf(r.GetXX2Y(), "name") }

func (*fragile) Map(r *pb.Opaque) {
	for _, c := range r.GetChildren() {
		panicIf(c.HasSessionId(), "map")
	}
}

func TestEachKindOfFieldIsSet(t *testing.T) {
	p := newProject(t, "fragile")
	want := []string{
		"client.Zero(&pb.Opaque{Count: 0})",
		"client.List(&pb.Opaque{Ops: []pb.Op{700}})",
		"client.Known(&pb.Opaque{Ttl: &durationpb.Duration{Seconds: 1}})",
		"client.Bytes(&pb.Opaque{Build_: []byte(",
		"client.Nested(&pb.Opaque{Hybrid: &pb.Hybrid{Value: &pb.Hybrid_Op{Op: 700}}})",
		"client.Name(&pb.Opaque{XX2Y: true})",
		"client.Map(&pb.Opaque{Children: map[string]*pb.Opaque{",
	}
	p.run("-dst.calibrate", "-dst.seeds=60").Has(t, want...)
	p.run("-dst.seeds=kept").Has(t, "still cause 7 failures")
}

// The methods of sessions need a value from an example, or from a response.
type sessions struct{ last atomic.Int32 }

func (s *sessions) id() string { return fmt.Sprint("session-", s.last.Load()) }

func (s *sessions) Login(r *pb.Opaque) (*pb.Opaque, error) {
	login := r.GetChildren()["login"]
	if login.GetSessionId() != "secret" || !login.HasCount() {
		return nil, errors.New("wrong password")
	}
	s.last.Add(1)
	return pb.Opaque_builder{SessionId: new(s.id())}.Build(), nil
}

func (s *sessions) Renew(r *pb.Opaque) error {
	if r.GetSessionId() != s.id() {
		return errors.New("no such session")
	}
	return nil
}

func (*sessions) Token() *structpb.Value { return structpb.NewStringValue("token") }

func (*sessions) Redeem(token string) error {
	if token != "token" {
		return errors.New("no such token")
	}
	return nil
}

func TestExamplesAndResponsesAreRead(t *testing.T) {
	p := newProject(t, "sessions")
	p.calibrate().Passes(t).Says(t, "4 of 4 methods succeeded")
	p.method("Renew").Says(t, "Login")
	p.run("-dst.seeds=4", "-dst.check").Passes(t)
}

// strict has required fields, of the opaque and of the open API.
type strict struct{}

func (*strict) Put(r *pb.Required) {
	panicIf(proto.CheckInitialized(r) != nil, "a required field is missing")
}

func TestRequiredFieldsAreSet(t *testing.T) {
	newProject(t, "strict").calibrate().Passes(t)
}

type dynamic struct{}

func (*dynamic) Put(*dynamicpb.Message) {}

func TestRequestThatCannotBeFilled(t *testing.T) {
	newProject(t, "dynamic").calibrate().Has(t, "cannot fill the request of Put", "found dynamicpb.Message", "API.Skip")
}
