// A Serf member for swimbench. It reports the events on Serf's EventCh. Built with ../member-code/contract.go.
package main

import (
	"log"
	"net"
	"strconv"
	"sync"
	"time"

	"github.com/hashicorp/memberlist"
	"github.com/hashicorp/serf/serf"
)

var states = map[serf.EventType]string{
	serf.EventMemberJoin:   "alive",
	serf.EventMemberFailed: "dead",
	serf.EventMemberLeave:  "left",
	serf.EventMemberReap:   "reaped",
}

var allQueues = []string{"event_queue", "query_queue", "intent_queue"}

func report(changes <-chan serf.Event, reportMember func(serf.EventType, serf.Member), answer func(*serf.Query)) {
	for next := range changes {
		switch change := next.(type) {
		case serf.UserEvent:
			// Only the random case has other events. Scripted peers name each update by its id.
			if features == nil || isCostRun || change.Name == "update" {
				reportUpdate(change.Payload)
			}
		case *serf.Query:
			if features != nil {
				answer(change)
			}
		case serf.MemberEvent:
			for _, member := range change.Members {
				reportMember(change.Type, member)
			}
		}
	}
}

func reportChange(kind serf.EventType, member serf.Member) {
	if state, isReported := states[kind]; isReported {
		reportPeer(member.Name, member.Addr, member.Port, state)
	}
}

// Coalescing keeps only a member's last event, and drops it if its type repeats. An update may thus stand for a join,
// and a quick restart at a new address shows only in Members.
func coalescedReporter(cluster *serf.Serf) func(serf.EventType, serf.Member) {
	var lock sync.Mutex
	alive := map[string]serf.Member{}
	go func() {
		for range time.Tick(500 * time.Millisecond) {
			members := cluster.Members()
			lock.Lock()
			for _, member := range members {
				if old, isAlive := alive[member.Name]; isAlive && member.Status == serf.StatusAlive && addressOf(old) != addressOf(member) {
					reportChange(serf.EventMemberFailed, old)
					reportChange(serf.EventMemberJoin, member)
					alive[member.Name] = member
				}
			}
			lock.Unlock()
		}
	}()
	return func(kind serf.EventType, member serf.Member) {
		lock.Lock()
		defer lock.Unlock()
		if _, isAlive := alive[member.Name]; kind == serf.EventMemberUpdate && !isAlive {
			kind = serf.EventMemberJoin
		}
		if kind == serf.EventMemberJoin {
			alive[member.Name] = member
		} else if kind != serf.EventMemberUpdate {
			delete(alive, member.Name)
		}
		reportChange(kind, member)
	}
}

func addressOf(member serf.Member) string {
	return net.JoinHostPort(member.Addr.String(), strconv.Itoa(int(member.Port)))
}

func queuedIn(cluster *serf.Serf, queues []string) (total int) {
	stats := cluster.Stats()
	for _, queue := range queues {
		count, _ := strconv.Atoi(stats[queue])
		total += count
	}
	return total
}

// Serf replaces memberlist's PingDelegate with its own just before it creates the member. memberlist then asks its
// transport for the address before it starts any goroutine, which is the last moment to wrap that delegate without a race.
type wrappingTransport struct {
	*memberlist.NetTransport
	config *memberlist.Config
	once   sync.Once
}

func (t *wrappingTransport) FinalAdvertiseAddr(ip string, port int) (net.IP, int, error) {
	t.once.Do(func() { t.config.Ping = &ackReporter{t.config.Ping} })
	return t.NetTransport.FinalAdvertiseAddr(ip, port)
}

func reportAcks(config *memberlist.Config) {
	transport, err := memberlist.NewNetTransport(&memberlist.NetTransportConfig{
		BindAddrs: []string{config.BindAddr},
		BindPort:  config.BindPort,
		Logger:    log.New(libraryLog{}, "", log.LstdFlags),
	})
	check(err)
	config.Transport, reportsAcks = &wrappingTransport{NetTransport: transport, config: config}, true
}

func main() {
	changes := make(chan serf.Event, 1024)
	config := serf.DefaultConfig()
	// Serf's default is memberlist's LAN preset, which a commit may amend.
	presets["lan"] = func() *memberlist.Config { return serf.DefaultConfig().MemberlistConfig }
	config.MemberlistConfig = configFromFlags()
	config.NodeName, config.LogOutput = *name, libraryLog{}
	config.EventCh = changes
	if features != nil {
		applyFeatures(config)
	}
	if isLockStep {
		// These would fall into a different phase in each run.
		setFields(config, event{"ReapInterval": 3600000.0, "ReconnectInterval": 3600000.0, "QueueCheckInterval": 3600000.0})
	}
	if wantsRtt {
		reportAcks(config.MemberlistConfig)
	}
	api := &user{config: *config, packetBytesMax: broadcastBytesMax(config.MemberlistConfig)}
	cluster, err := serf.Create(config)
	check(err)
	stopTimers(cluster.Memberlist())
	api.Serf = cluster

	leave, queues, reportMember := cluster.Leave, allQueues[:1], reportChange
	if features != nil {
		calls, leave, queues = api.calls(), api.leave, allQueues
	}
	if feature("coalesceMs") > 0 {
		reportMember = coalescedReporter(cluster)
	}
	go report(changes, reportMember, api.answer)
	go writeEvents("serf", "each", config.MemberlistConfig)
	go joinOnce(func(seeds []string) (int, error) { return cluster.Join(seeds, true) })
	go func() {
		// Serf stops itself when it loses the vote on a name conflict. Its own agent then exits too.
		<-cluster.ShutdownCh()
		if !isShuttingDown() {
			log.Fatal("Serf shut itself down")
		}
	}()
	serve(leave, cluster.Shutdown, publisher{
		publish: func(payload []byte) error { return cluster.UserEvent("update", payload, false) },
		queued:  func() int { return queuedIn(cluster, queues) },
	})
}
