//go:build dst

package alertmanager_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/prometheus/alertmanager/labelset"
	"github.com/prometheus/alertmanager/silence"
	"github.com/prometheus/alertmanager/silence/silencepb"
	"github.com/prometheus/common/model"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"
)

// operator is the author of the silences that any node may change.
const operator = "operator"

var alerts = []string{"CPU", "Disk", "Errors", "Latency", "Memory", "Queue"}

func newSilence(author, alert string, length time.Duration) *silencepb.Silence {
	matchers := []*silencepb.Matcher{{Name: "alertname", Pattern: alert}}
	return &silencepb.Silence{
		MatcherSets: []*silencepb.MatcherSet{{Matchers: matchers}},
		StartsAt:    timestamppb.Now(),
		EndsAt:      timestamppb.New(time.Now().Add(length)),
		CreatedBy:   author,
	}
}

// mutes makes the check that precedes each notification.
func (n *node) mutes(ctx context.Context, alert string) bool {
	labels := model.LabelSet{"alertname": model.LabelValue(alert)}
	return n.silencer.Mutes(ctx, labelset.FromModel(labels))
}

// pick returns a copy of one of the author's active silences, or nil.
func (n *node) pick(ctx context.Context, author string) (*silencepb.Silence, error) {
	list, _, err := n.silences.Query(ctx, silence.QState(silence.SilenceStateActive))
	if err != nil {
		return nil, err
	}
	list = slices.DeleteFunc(list, func(s *silencepb.Silence) bool { return s.CreatedBy != author })
	if len(list) == 0 {
		return nil, nil
	}
	return proto.CloneOf(list[rand.N(len(list))]), nil
}

// announce puts the value into the comment of a silence that only this node changes.
func announce(ctx context.Context, n *node, name, value string) error {
	s, err := n.pick(ctx, name)
	if err != nil {
		return err
	}
	if s == nil {
		s = newSilence(name, name, 24*time.Hour)
	}
	s.Comment = value
	return n.silences.Set(ctx, s)
}

func create(ctx context.Context, n *node) error {
	s := newSilence(operator, alerts[rand.N(len(alerts))], time.Second+rand.N(30*time.Second))
	s.Comment = strings.Repeat("x", rand.N(700)) // a long one is sent over TCP
	return n.silences.Set(ctx, s)
}

func extend(ctx context.Context, n *node) error {
	s, err := n.pick(ctx, operator)
	if s == nil {
		return err
	}
	s.EndsAt = timestamppb.New(time.Now().Add(24 * time.Hour))
	return n.silences.Set(ctx, s)
}

func expire(ctx context.Context, n *node) error {
	s, err := n.pick(ctx, operator)
	if s == nil {
		return err
	}
	return n.silences.Expire(ctx, s.Id)
}

// view returns the announced values, and everything else on which the nodes have to agree.
func view(ctx context.Context, n *node) (map[string]string, error) {
	list, _, err := n.silences.Query(ctx)
	if err != nil {
		return nil, err
	}
	// A node that has lost its silence creates another. The newest comment counts.
	slices.SortFunc(list, func(a, b *silencepb.Silence) int {
		return a.UpdatedAt.AsTime().Compare(b.UpdatedAt.AsTime())
	})
	values := map[string]string{"members": fmt.Sprint(n.peer.ClusterSize())}
	for _, s := range list {
		values["silence "+s.Id] = s.EndsAt.AsTime().Format(time.StampMilli)
		if s.CreatedBy != operator {
			values[s.CreatedBy] = s.Comment
		}
	}
	for _, alert := range alerts {
		values["mutes "+alert] = fmt.Sprint(n.mutes(ctx, alert))
	}
	return values, nil
}
