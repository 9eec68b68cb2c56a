// A Serf member for swimbench. It reports the events on Serf's EventCh. Built with ../building/contract.go.
package main

import (
	"log"
	"strconv"

	"github.com/hashicorp/serf/serf"
)

var states = map[serf.EventType]string{
	serf.EventMemberJoin:   "alive",
	serf.EventMemberFailed: "dead",
	serf.EventMemberLeave:  "left",
	serf.EventMemberReap:   "reaped",
}

func report(changes <-chan serf.Event) {
	for change := range changes {
		if update, isUpdate := change.(serf.UserEvent); isUpdate {
			reportUpdate(update.Payload)
		} else if state, isReported := states[change.EventType()]; isReported {
			for _, member := range change.(serf.MemberEvent).Members {
				reportPeer(member.Name, member.Addr, member.Port, state)
			}
		}
	}
}

func main() {
	changes := make(chan serf.Event, 1024)
	config := serf.DefaultConfig()
	config.MemberlistConfig = configFromFlags()
	config.NodeName = *name
	config.EventCh = changes
	cluster, err := serf.Create(config)
	check(err)

	go report(changes)
	go writeEvents("serf", "each", config.MemberlistConfig)
	go joinOnce(func(seeds []string) (int, error) { return cluster.Join(seeds, true) })
	go func() {
		// Serf stops itself when it loses the vote on a name conflict. Its own agent then exits too.
		<-cluster.ShutdownCh()
		log.Fatal("Serf shut itself down")
	}()
	readCommands(cluster.Leave, publisher{
		publish: func(payload []byte) error { return cluster.UserEvent("update", payload, false) },
		queued: func() int {
			count, _ := strconv.Atoi(cluster.Stats()["event_queue"])
			return count
		},
	})
}
