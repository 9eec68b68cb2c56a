// A ring member on dskit's memberlist store, the gossip layer of Loki, Mimir and Tempo. It takes dskit's own
// -memberlist.* flags and logs to stderr as those products do. Built with ../member-code/contract.go.
package main

import (
	"context"
	"flag"
	"html/template"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/signal"
	"reflect"
	"runtime/debug"
	"slices"
	"sync"
	"syscall"
	"time"

	"github.com/go-kit/log"
	"github.com/go-kit/log/level"
	"github.com/grafana/dskit/dns"
	"github.com/grafana/dskit/kv/codec"
	gossip "github.com/grafana/dskit/kv/memberlist"
	"github.com/grafana/dskit/ring"
	"github.com/grafana/dskit/services"
	"github.com/hashicorp/memberlist"
	"github.com/prometheus/client_golang/prometheus"
)

const (
	ringName, ringKey = "ingester", "collectors/ring"
	pollInterval      = 100 * time.Millisecond
)

var (
	logLevel         = flag.String("log.level", "info", "debug, info, warn or error")
	httpAddress      = flag.String("http", "", "host:port for the /ring and /memberlist pages; empty for none")
	heartbeatPeriod  = flag.Duration("ring.heartbeat-period", 15*time.Second, "time between ring heartbeats")
	heartbeatTimeout = flag.Duration("ring.heartbeat-timeout", time.Minute, "age at which an instance is unhealthy")
	replicas         = flag.Int("ring.replication-factor", 3, "instances that a request needs")
	requestInterval  = flag.Duration("ring.request-interval", 0, "time between ring lookups, whose errors are logged")
)

// dskit tells its application nothing about members, but passes the list to the template of its status page.
func memberListOf(service *gossip.KVInitService) (list *memberlist.Memberlist) {
	keep := template.FuncMap{"keep": func(found *memberlist.Memberlist) string { list = found; return "" }}
	page := template.Must(template.New("").Funcs(keep).Parse("{{keep .Memberlist}}"))
	gossip.NewHTTPStatusHandler(service, page).ServeHTTP(httptest.NewRecorder(), httptest.NewRequest("GET", "/", nil))
	return list
}

// Members and LocalNode return pointers to entries that memberlist keeps changing under its own lock.
func copyOf(list *memberlist.Memberlist, nodes ...*memberlist.Node) []memberlist.Node {
	if lock := privateField[sync.RWMutex](list, "nodeLock"); lock != nil {
		lock.RLock()
		defer lock.RUnlock()
	}
	copies := make([]memberlist.Node, len(nodes))
	for index, node := range nodes {
		copies[index] = *node
	}
	return copies
}

func reportChanges(list *memberlist.Memberlist) {
	listed := map[string]memberlist.Node{}
	for ; ; time.Sleep(pollInterval) {
		polling.Lock()
		gone := listed
		listed = make(map[string]memberlist.Node, len(gone))
		for _, node := range copyOf(list, list.Members()...) {
			if _, isKnown := gone[node.Name]; !isKnown {
				reportPeer(node.Name, node.Addr, node.Port, "alive")
			}
			listed[node.Name] = node
			delete(gone, node.Name)
		}
		for _, node := range gone {
			reportPeer(node.Name, node.Addr, node.Port, "dead")
		}
		polling.Unlock()
	}
}

// A query needs the whole ring, so it fails when too many instances are unhealthy.
func lookUp(instances *ring.Ring, logger log.Logger) {
	for range time.Tick(*requestInterval) {
		if _, err := instances.GetReplicationSetForOperation(ring.Read); err != nil {
			level.Warn(logger).Log("msg", "request failed", "err", err)
		}
	}
}

// The probe timing is fixed in dskit's source, except in the random case.
func settings(config gossip.KVConfig) *memberlist.Config {
	used := memberlist.DefaultLANConfig()
	used.ProbeInterval, used.ProbeTimeout, used.UDPBufferSize = 5*time.Second, 2*time.Second, 10<<20
	if interval := privateField[time.Duration](&config, "probeInterval"); interval != nil && *interval > 0 {
		used.ProbeInterval, used.ProbeTimeout = *interval, *interval/2
	}
	used.GossipInterval, used.GossipNodes = config.GossipInterval, config.GossipNodes
	used.PushPullInterval, used.RetransmitMult = config.PushPullInterval, config.RetransmitMult
	return used
}

// The parameters of dns.NewProvider differ between commits, so they are matched by type. Any others are zero.
func newResolver(logger log.Logger, metrics prometheus.Registerer) *dns.Provider {
	constructor := reflect.ValueOf(dns.NewProvider)
	args := make([]reflect.Value, constructor.Type().NumIn())
	for index := range args {
		args[index] = reflect.Zero(constructor.Type().In(index))
		for _, value := range []any{dns.GolangResolverType, logger, metrics} {
			if reflect.TypeOf(value).AssignableTo(args[index].Type()) {
				args[index] = reflect.ValueOf(value)
			}
		}
	}
	return constructor.Call(args)[0].Interface().(*dns.Provider)
}

// dskit has no setting for a PingDelegate, so ours is added to the running member. A nil pointer changes only one word of
// the interface, so no reader can see half of it. The race detector would object all the same, and is never timed.
func reportAcks() {
	build, isKnown := debug.ReadBuildInfo()
	detectsRaces := isKnown && slices.Contains(build.Settings, debug.BuildSetting{Key: "-race", Value: "true"})
	if liveConfig != nil && liveConfig.Ping == nil && !detectsRaces {
		liveConfig.Ping, reportsAcks = (*ackReporter)(nil), true
	}
}

func main() {
	config := gossip.KVConfig{Codecs: []codec.Codec{ring.GetCodec(), registerCodec{}}}
	config.RegisterFlags(flag.CommandLine)
	flag.Parse()
	if features != nil {
		applyFeatures(&config)
	}
	if isCostRun {
		// A heartbeat costs as much as several updates, and would fall into a different phase in each run.
		*heartbeatPeriod = time.Hour
		// Under Valgrind, one rebuild of the ring outlasts these timeouts, and dskit would drop messages.
		const patienceMs = 60000.0
		setFields(&config, event{"StreamTimeout": patienceMs})
		setFields(&config.TCPTransport, event{"AcquireWriterTimeout": patienceMs, "PacketDialTimeout": patienceMs, "PacketWriteTimeout": patienceMs})
	}
	if isLockStep {
		setFields(&config, event{"ObsoleteEntriesTimeout": milliseconds(tombstoneLifetime)})
	}
	// Applications validate the configuration before they start. Older commits have no such method.
	if validator, canValidate := any(&config).(interface{ Validate() error }); canValidate {
		check(validator.Validate())
	}
	logger := level.NewFilter(log.NewLogfmtLogger(log.NewSyncWriter(libraryLog{})), level.Allow(level.ParseDefault(*logLevel, level.InfoValue())))
	logger = log.With(logger, "ts", log.DefaultTimestampUTC, "caller", log.Caller(5))
	metrics, ctx := prometheus.NewRegistry(), context.Background()

	service := gossip.NewKVInitService(&config, logger, newResolver(logger, metrics), metrics)
	kv, err := service.GetMemberlistKV()
	check(err)
	check(kv.AwaitRunning(ctx))
	list := memberListOf(service)
	*name = list.LocalNode().Name
	if used := privateField[*memberlist.Config](list, "config"); used != nil {
		liveConfig = *used
	}
	stopTimers(list)
	if wantsRtt {
		reportAcks()
	}
	store, err := gossip.NewClient(kv, ring.GetCodec())
	check(err)
	if features != nil && !isCostRun {
		calls = startUser(kv, store, service)
	}
	go writeEvents("dskit", "latest", settings(config))
	go reportChanges(list)
	updates := startUpdates(ctx, kv, metrics)
	if isLockStep {
		sideCall, awaitSideCalls = deletedKeys(ctx, kv)
	}

	instance, err := ring.NewBasicLifecycler(ring.BasicLifecyclerConfig{
		ID:               config.NodeName,
		Addr:             net.JoinHostPort(copyOf(list, list.LocalNode())[0].Addr.String(), "9095"),
		HeartbeatPeriod:  *heartbeatPeriod,
		HeartbeatTimeout: *heartbeatTimeout,
		NumTokens:        128,
	}, ringName, ringKey, store, ring.NewLeaveOnStoppingDelegate(ring.NewInstanceRegisterDelegate(ring.ACTIVE, 128), logger), logger, metrics)
	check(err)
	ringConfig := ring.Config{HeartbeatTimeout: *heartbeatTimeout, ReplicationFactor: *replicas}
	instances, err := ring.NewWithStoreClientAndStrategy(ringConfig, ringName, ringKey, store, ring.NewDefaultReplicationStrategy(), metrics, logger)
	check(err)
	check(services.StartAndAwaitRunning(ctx, instance))
	check(services.StartAndAwaitRunning(ctx, instances))
	if *requestInterval > 0 {
		go lookUp(instances, logger)
	}
	if *httpAddress != "" {
		http.Handle("/ring", instances)
		http.Handle("/memberlist", service)
		go func() { check(http.ListenAndServe(*httpAddress, nil)) }()
	}

	leave := func() error {
		check(services.StopAndAwaitTerminated(ctx, instance))
		return services.StopAndAwaitTerminated(ctx, kv)
	}
	terminated, _ := signal.NotifyContext(ctx, syscall.SIGTERM)
	context.AfterFunc(terminated, func() { check(leave()); os.Exit(0) })
	// Stopping the service is a graceful leave, which may wait for half a minute. This is its last step.
	serve(leave, list.Shutdown, updates)
}
