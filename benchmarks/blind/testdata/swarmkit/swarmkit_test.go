//go:build dst

// Package swarmkit tests the store and the orchestration of github.com/moby/swarmkit/v2.
package swarmkit

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"log"
	"math/rand/v2"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gogo/protobuf/types"
	"github.com/moby/swarmkit/v2/agent/exec"
	"github.com/moby/swarmkit/v2/api"
	swarmnode "github.com/moby/swarmkit/v2/node"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/grpclog"
	"google.golang.org/grpc/status"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/cluster"
	"github.com/dstkit/dst/oracle"
)

// The managers keep acknowledged objects, and the nodes come to run exactly the tasks that the services ask for.
func TestCluster(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		s := &swarm{w: w, autolock: pick(false, true), rotateCA: pick(false, false, true), promote: pick(false, true)}
		s.services = []string{"web", "web", "global"}
		if rand.IntN(6) == 0 {
			s.services = append(s.services, "job") // a job can spawn tasks without end, which hides other failures
		}
		w.Logf("autolock %v, CA rotations %v, promotions %v, services %v", s.autolock, s.rotateCA, s.promote, s.services)
		checks := dst.Deadlines | dst.Returns | dst.Stops
		if rand.IntN(40) == 0 {
			checks = dst.AllChecks // these cost several seconds, and mostly find one leak in the agent
		}
		c := cluster.New(w, cluster.Spec[*node]{
			Prepare: func(n *cluster.Node) { n.StopTimeout(time.Minute) },
			Open:    func(n *cluster.Node) (*node, error) { return s.open(n.Host, n.Peers[:slices.Index(n.Peers, n)]) },
			Sizes:   []int{3},
			Quorum:  true,
			Durable: true,
			Noisy:   s.promote, // another manager adds traffic
			Load:    dst.Workload{Interval: time.Second, Timeout: 5 * time.Second, Checks: checks},
		})
		worker := w.Host("worker").StopTimeout(time.Minute)
		worker.RestartPolicy(dst.RestartAlways) // a promoted node exits if it finds no leader
		dst.Embed(worker, func() (*node, error) { return s.open(worker, c.Nodes()) }, (*node).Close)
		c.Run(
			cluster.Of(cluster.StoreCalls[*node]{Put: put, Get: get, Causal: true}),
			cluster.Workload[*node]{Start: orchestration},
			cluster.Op("deploy", 30, deploy),
			cluster.Op("kill", 10, kill),
			cluster.Op("configure", 3, configure),
			cluster.Op("change role", 3, changeRole),
			cluster.NodeOp("drain", 5, drain),
			cluster.Membership(join, leave),
		)
	})
}

func pick[T any](values ...T) T { return values[rand.IntN(len(values))] }

// A swarm holds the choices of one seed, and what its operator knows.
type swarm struct {
	autolock, rotateCA, promote bool
	services                    []string
	w                           *dst.World

	unlockKey []byte
	tokens    atomic.Pointer[api.JoinTokens] // nil until the first manager is ready
	ids       sync.Map                       // host name to node ID, once the node has joined
	removed   sync.Map                       // host names
}

func (s *swarm) joined(name string) bool {
	_, ok := s.ids.Load(name)
	return ok
}

// A node is a manager or a worker. It is also its own executor.
type node struct {
	*swarm
	api.ControlClient
	name       string
	daemon     *swarmnode.Node
	conn       *grpc.ClientConn
	closing    atomic.Bool
	jobs       sync.Map // run of a job to *atomic.Int64, the number of its tasks
	containers sync.Map // task ID to *container, while it runs
}

// open starts a node. A new node joins one of the managers, or founds the swarm if there are none.
func (s *swarm) open(host *dst.Host, managers []*cluster.Node) (*node, error) {
	grpclog.SetLoggerV2(grpclog.NewLoggerV2(io.Discard, io.Discard, io.Discard))
	for _, manager := range managers {
		for !s.joined(manager.Name()) || s.tokens.Load() == nil {
			time.Sleep(100 * time.Millisecond)
		}
	}
	n := &node{swarm: s, name: host.Name()}
	config := &swarmnode.Config{
		Hostname:           n.name,
		StateDir:           "/data",
		ListenControlAPI:   "/tmp/control.sock",
		ListenRemoteAPI:    host.Addr().String() + ":4242",
		AdvertiseRemoteAPI: host.Addr().String() + ":4242",
		Executor:           n,
		HeartbeatTick:      1,
		ElectionTick:       3,
		AutoLockManagers:   s.autolock,
		UnlockKey:          s.unlockKey,
	}
	joined := s.joined(n.name)
	if !joined && len(managers) > 0 {
		config.JoinAddr = pick(managers...).Addr().String() + ":4242"
		config.JoinToken = s.tokens.Load().Manager
		if n.name == "worker" {
			config.JoinToken = s.tokens.Load().Worker
		}
	}
	var err error
	n.daemon, err = swarmnode.New(config)
	if err != nil {
		return nil, err
	}
	if err := n.daemon.Start(context.Background()); err != nil {
		return nil, err
	}
	go n.supervise()
	n.conn, err = dialControl(config.ListenControlAPI)
	if err != nil {
		return nil, err
	}
	n.ControlClient = api.NewControlClient(n.conn)
	if joined {
		return n, nil
	}
	<-n.daemon.Ready()
	s.ids.Store(n.name, n.daemon.NodeID())
	if len(managers) == 0 {
		return n, n.found(context.Background())
	}
	return n, nil
}

// dialControl connects to the node's own control socket, which has no name to verify.
func dialControl(path string) (*grpc.ClientConn, error) {
	security := credentials.NewTLS(&tls.Config{InsecureSkipVerify: true})
	return grpc.Dial("unix://"+path, grpc.WithTransportCredentials(security), grpc.WithBackoffMaxDelay(time.Second),
		grpc.WithDefaultCallOptions(grpc.WaitForReady(true)))
}

// supervise ends the process if the node stops by itself.
func (n *node) supervise() {
	err := n.daemon.Err(context.Background())
	_, removed := n.removed.Load(n.name)
	if !removed && !n.closing.Load() {
		log.Fatalln("the node has stopped:", err)
	}
}

// Close stops the node, which stays a member.
func (n *node) Close() error {
	n.closing.Store(true)
	n.conn.Close()
	return n.daemon.Stop(context.Background())
}

// found configures a new swarm, and notes its keys.
func (n *node) found(ctx context.Context) error {
	for configure(ctx, n) != nil {
		time.Sleep(time.Second)
	}
	key, err := api.NewCAClient(n.conn).GetUnlockKey(ctx, &api.GetUnlockKeyRequest{})
	if err != nil {
		return err
	}
	n.unlockKey = key.UnlockKey
	_, err = n.settings(ctx)
	return err
}

// settings returns the cluster object, and notes the join tokens, which change with the CA.
func (n *node) settings(ctx context.Context) (*api.Cluster, error) {
	list, err := n.ListClusters(ctx, &api.ListClustersRequest{})
	if err != nil {
		return nil, err
	}
	if len(list.Clusters) == 0 {
		return nil, errors.New("no cluster object")
	}
	n.tokens.Store(&list.Clusters[0].RootCA.JoinTokens)
	return list.Clusters[0], nil
}

// configure changes thresholds, and may rotate the root CA.
func configure(ctx context.Context, n *node) error {
	c, err := n.settings(ctx)
	if err != nil {
		return err
	}
	c.Spec.Raft.SnapshotInterval = pick[uint64](10, 50, 10000)
	c.Spec.Raft.LogEntriesForSlowFollowers = pick[uint64](1, 10, 500)
	c.Spec.Raft.KeepOldSnapshots = pick[uint64](0, 2)
	c.Spec.Orchestration.TaskHistoryRetentionLimit = pick[int64](0, 1, 5)
	c.Spec.Dispatcher.HeartbeatPeriod = types.DurationProto(pick(3*time.Second, 5*time.Second))
	if n.rotateCA && n.joined("worker") && c.RootCA.RootRotation == nil {
		c.Spec.CAConfig.ForceRotate++
	}
	_, err = n.UpdateCluster(ctx, &api.UpdateClusterRequest{ClusterID: c.ID, ClusterVersion: &c.Meta.Version, Spec: &c.Spec})
	return err
}

// find returns the config that holds a key's value in a label, or nil.
func (n *node) find(ctx context.Context, key string) (*api.Config, error) {
	filters := &api.ListConfigsRequest_Filters{Names: []string{key}}
	list, err := n.ListConfigs(ctx, &api.ListConfigsRequest{Filters: filters})
	if err != nil || len(list.Configs) == 0 {
		return nil, err
	}
	return list.Configs[0], nil
}

// get reads from the memory of the leader, which may have been deposed.
func get(ctx context.Context, n *node, key string) (string, error) {
	config, err := n.find(ctx, key)
	if config == nil {
		return "", err
	}
	return config.Spec.Annotations.Labels["value"], nil
}

func put(ctx context.Context, n *node, key, value string) error {
	old, err := n.find(ctx, key)
	if err != nil {
		return err
	}
	spec := &api.ConfigSpec{Data: make([]byte, 500)}
	spec.Annotations = api.Annotations{Name: key, Labels: map[string]string{"value": value}}
	if old == nil {
		_, err = n.CreateConfig(ctx, &api.CreateConfigRequest{Spec: spec})
		return err
	}
	_, err = n.UpdateConfig(ctx, &api.UpdateConfigRequest{ConfigID: old.ID, ConfigVersion: &old.Meta.Version, Spec: spec})
	return err
}

// member returns the managers' record of a host.
func (n *node) member(ctx context.Context, name string) (*api.Node, error) {
	id, ok := n.ids.Load(name)
	if !ok {
		return nil, oracle.NotDone(errors.New("the node has not joined"))
	}
	reply, err := n.GetNode(ctx, &api.GetNodeRequest{NodeID: id.(string)})
	if err != nil {
		return nil, err
	}
	return reply.Node, nil
}

// edit changes the record of a host, unless it has been removed.
func (n *node) edit(ctx context.Context, name string, change func(*api.Node)) error {
	m, err := n.member(ctx, name)
	if status.Code(err) == codes.NotFound {
		return nil
	}
	if err != nil {
		return err
	}
	change(m)
	_, err = n.UpdateNode(ctx, &api.UpdateNodeRequest{NodeID: m.ID, NodeVersion: &m.Meta.Version, Spec: &m.Spec})
	return err
}

// drain drains or activates a node. The host "worker" always stays active.
func drain(ctx context.Context, via *node, n *cluster.Node) error {
	return via.edit(ctx, n.Name(), func(m *api.Node) {
		m.Spec.Availability = pick(api.NodeAvailabilityActive, api.NodeAvailabilityDrain)
	})
}

// changeRole promotes or demotes the host "worker", once its last change has finished.
func changeRole(ctx context.Context, n *node) error {
	return n.edit(ctx, "worker", func(m *api.Node) {
		isManager := m.Role == api.NodeRoleManager
		if n.promote && m.Role == m.Spec.DesiredRole && isManager == (m.ManagerStatus != nil) {
			m.Spec.DesiredRole = pick(api.NodeRoleWorker, api.NodeRoleManager)
		}
	})
}

// join waits for a new node, which joins by itself with the latest token.
func join(ctx context.Context, via *node, n *cluster.Node) error {
	if _, err := via.settings(ctx); err != nil {
		return err
	}
	_, err := via.member(ctx, n.Name())
	return err
}

// leave demotes a manager and removes it.
func leave(ctx context.Context, via *node, n *cluster.Node) error {
	m, err := via.member(ctx, n.Name())
	if status.Code(err) == codes.NotFound {
		return nil
	}
	if err != nil {
		return err
	}
	if m.Role == api.NodeRoleManager {
		err := via.edit(ctx, n.Name(), func(m *api.Node) { m.Spec.DesiredRole = api.NodeRoleWorker })
		return cmp.Or(err, oracle.NotDone(errors.New("the node is still a manager")))
	}
	via.removed.Store(n.Name(), true)
	_, err = via.RemoveNode(ctx, &api.RemoveNodeRequest{NodeID: m.ID, Force: true})
	return err
}

// newService returns a random version of a service.
func newService(name string) *api.ServiceSpec {
	spec := &api.ServiceSpec{Annotations: api.Annotations{Name: name}}
	spec.Task.Runtime = &api.TaskSpec_Container{Container: &api.ContainerSpec{Image: "app:" + strconv.Itoa(rand.IntN(3))}}
	spec.Task.Restart = &api.RestartPolicy{Condition: api.RestartOnFailure, Delay: types.DurationProto(time.Second)}
	spec.Update = &api.UpdateConfig{
		Parallelism:   pick[uint64](0, 1, 2),
		Delay:         pick(0, time.Second),
		Order:         pick(api.UpdateConfig_STOP_FIRST, api.UpdateConfig_START_FIRST),
		FailureAction: api.UpdateConfig_CONTINUE,
	}
	spec.Rollback = spec.Update
	switch name {
	case "web":
		spec.Mode = &api.ServiceSpec_Replicated{Replicated: &api.ReplicatedService{Replicas: rand.Uint64N(5)}}
	case "global":
		spec.Mode = &api.ServiceSpec_Global{Global: &api.GlobalService{}}
	case "job":
		spec.Mode = &api.ServiceSpec_ReplicatedJob{ReplicatedJob: &api.ReplicatedJob{MaxConcurrent: 2, TotalCompletions: 3}}
		spec.Update, spec.Rollback = nil, nil
	}
	return spec
}

// deploy creates, updates, rolls back or removes a service.
func deploy(ctx context.Context, n *node) error {
	spec := newService(pick(n.services...))
	filters := &api.ListServicesRequest_Filters{Names: []string{spec.Annotations.Name}}
	list, err := n.ListServices(ctx, &api.ListServicesRequest{Filters: filters})
	if err != nil {
		return err
	}
	if len(list.Services) == 0 {
		_, err = n.CreateService(ctx, &api.CreateServiceRequest{Spec: spec})
		return err
	}
	old := list.Services[0]
	if rand.IntN(8) == 0 {
		_, err = n.RemoveService(ctx, &api.RemoveServiceRequest{ServiceID: old.ID})
		return err
	}
	request := &api.UpdateServiceRequest{ServiceID: old.ID, ServiceVersion: &old.Meta.Version, Spec: spec}
	if old.PreviousSpec != nil && spec.Rollback != nil && rand.IntN(5) == 0 {
		request.Rollback = api.UpdateServiceRequest_PREVIOUS
	}
	_, err = n.UpdateService(ctx, request)
	return err
}

// orchestration waits for the desired state after the faults.
func orchestration(_ *dst.World, c *cluster.Cluster[*node]) cluster.Plan {
	catchUp := func(nodes []*cluster.Node) func() error {
		return func() error {
			if !c.Healed() {
				return nil
			}
			for _, n := range nodes {
				if err := c.Do(n, reconciled); err != nil {
					return err
				}
			}
			return nil
		}
	}
	return cluster.Plan{CatchUp: catchUp, Goal: "the swarm reaches its desired state"}
}

// reconciled compares the services with their tasks, and the tasks with this node's containers.
func reconciled(ctx context.Context, n *node) error {
	self, err := n.member(ctx, n.name)
	if err != nil {
		return err
	}
	if self.Status.State != api.NodeStatus_READY {
		return fmt.Errorf("a live node is %v", self.Status.State)
	}
	services, err := n.ListServices(ctx, &api.ListServicesRequest{})
	if err != nil {
		return err
	}
	tasks, err := n.ListTasks(ctx, &api.ListTasksRequest{})
	if err != nil {
		return err
	}
	var assigned, running []string
	for _, service := range services.Services {
		local, err := checkService(service, tasks.Tasks, self)
		if err != nil {
			return err
		}
		assigned = append(assigned, local...)
	}
	for id := range n.containers.Range {
		running = append(running, id.(string))
	}
	slices.Sort(assigned)
	slices.Sort(running)
	if !slices.Equal(assigned, running) {
		return fmt.Errorf("node %q runs the containers %q, but has the tasks %q", n.name, running, assigned)
	}
	return nil
}

// checkService checks the tasks of a service, and returns those that run on one node.
func checkService(service *api.Service, tasks []*api.Task, self *api.Node) (local []string, err error) {
	var running uint64
	for _, task := range tasks {
		if task.ServiceID != service.ID || task.Status.State != api.TaskStateRunning || task.DesiredState > api.TaskStateCompleted {
			continue
		}
		if task.Spec.GetContainer().Image != service.Spec.Task.GetContainer().Image {
			return nil, fmt.Errorf("service %s runs an old image; its update is %q", service.Spec.Annotations.Name, service.UpdateStatus)
		}
		running++
		if task.NodeID == self.ID {
			local = append(local, task.ID)
		}
	}
	active := self.Spec.Availability == api.NodeAvailabilityActive
	switch replicated := service.Spec.GetReplicated(); {
	case !active && len(local) > 0:
		return nil, errors.New("a drained node runs a task")
	case replicated != nil && running != replicated.Replicas:
		return nil, fmt.Errorf("a service has %d of %d replicas", running, replicated.Replicas)
	case service.Spec.GetGlobal() != nil && active && len(local) != 1:
		return nil, fmt.Errorf("a global service has %d tasks on an active node", len(local))
	case service.Spec.GetReplicatedJob() != nil && running > 0:
		return nil, errors.New("a job is still running")
	}
	return local, nil
}

// kill makes one of the node's containers fail.
func kill(ctx context.Context, n *node) error {
	for _, c := range n.containers.Range {
		return c.(*container).Terminate(ctx)
	}
	return nil
}

func (n *node) Configure(context.Context, *api.Node) error         { return nil }
func (n *node) SetNetworkBootstrapKeys([]*api.EncryptionKey) error { return nil }

func (n *node) Describe(context.Context) (*api.NodeDescription, error) {
	return &api.NodeDescription{Hostname: n.name}, nil
}

func (n *node) Controller(task *api.Task) (exec.Controller, error) {
	if task.JobIteration != nil {
		count, _ := n.jobs.LoadOrStore(fmt.Sprint(task.ServiceID, task.JobIteration), new(atomic.Int64))
		if count.(*atomic.Int64).Add(1) > 40 {
			n.w.Fatalf("a job of three completions has had over 40 tasks on one node")
		}
	}
	return &container{node: n, task: task, exited: make(chan struct{})}, nil
}

// A container stands for the process of a task. It does not outlast its node's process.
type container struct {
	node   *node
	task   *api.Task
	exited chan struct{}
}

func (c *container) Update(context.Context, *api.Task) error { return nil }
func (c *container) Prepare(context.Context) error           { return nil }
func (c *container) Shutdown(ctx context.Context) error      { return c.Terminate(ctx) }
func (c *container) Remove(ctx context.Context) error        { return c.Terminate(ctx) }
func (c *container) Close() error                            { return nil }

func (c *container) Start(context.Context) error {
	if _, started := c.node.containers.LoadOrStore(c.task.ID, c); started {
		return exec.ErrTaskStarted
	}
	return nil
}

// Wait returns nil only for a job, which takes a second.
func (c *container) Wait(ctx context.Context) error {
	running, ok := c.node.containers.Load(c.task.ID)
	if !ok {
		return errors.New("no such container")
	}
	var finished <-chan time.Time
	if c.task.JobIteration != nil {
		finished = time.After(time.Second)
	}
	select {
	case <-finished:
		return c.Terminate(ctx)
	case <-running.(*container).exited:
		return errors.New("killed")
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (c *container) Terminate(context.Context) error {
	if running, ok := c.node.containers.LoadAndDelete(c.task.ID); ok {
		close(running.(*container).exited)
	}
	return nil
}
