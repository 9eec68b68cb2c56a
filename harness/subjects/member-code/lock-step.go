// Among the scripted peers of `compare --cost`, memberlist's timers fire only on command. A member then does the same
// work however slowly it runs.
package main

import (
	"os"
	"reflect"
	"time"
	"unsafe"

	"github.com/hashicorp/memberlist"
)

// A probe's timeout, and the time after which it has failed.
type probeLimits struct{ timeout, deadline time.Duration }

// No ack of a scripted peer takes this long. peer-phases.ts relies on both deadlines.
var patientLimits = probeLimits{8 * time.Second, 10 * time.Second}

// For the probe that nobody answers.
var briefLimits = probeLimits{30 * time.Millisecond, 300 * time.Millisecond}

var isLockStep = os.Getenv("SWIMBENCH_LOCK_STEP") != ""

// Nil while the timers run.
var stopped *stoppedTimers

type stoppedTimers struct {
	probe, gossip                 chan time.Time
	probeInterval, gossipInterval time.Duration
	// The time since the last round of gossip.
	sinceGossip time.Duration
	list        *memberlist.Memberlist
}

// The tickers are private. If this version keeps them in another way, they run on, and the member does not report `canStep`.
func stopTimers(list *memberlist.Memberlist) {
	field := reflect.ValueOf(list).Elem().FieldByName("tickers")
	if !isLockStep || liveConfig == nil || !field.IsValid() || field.Type() != reflect.TypeOf([]*time.Ticker{}) || field.Len() != 2 {
		return
	}
	tickers := *(*[]*time.Ticker)(unsafe.Pointer(field.UnsafeAddr()))
	stop := func(ticker *time.Ticker) chan time.Time {
		ticker.Stop()
		return *(*chan time.Time)(unsafe.Pointer(&ticker.C))
	}
	stopped = &stoppedTimers{
		probe:          stop(tickers[0]),
		gossip:         stop(tickers[1]),
		probeInterval:  liveConfig.ProbeInterval,
		gossipInterval: liveConfig.GossipInterval,
		list:           list,
	}
}

// A joiner queues a broadcast for every member that it has learnt. Sending them is not measured, and takes long.
func dropBroadcasts() {
	if stopped == nil {
		return
	}
	field := reflect.ValueOf(stopped.list).Elem().FieldByName("broadcasts")
	if field.IsValid() && field.Type() == reflect.TypeOf(&memberlist.TransmitLimitedQueue{}) {
		(*(**memberlist.TransmitLimitedQueue)(unsafe.Pointer(field.UnsafeAddr()))).Reset()
	}
}

// memberlist reads these for each probe, relay and suspicion.
func setProbeLimits(limits probeLimits) {
	if stopped != nil {
		liveConfig.ProbeTimeout, liveConfig.ProbeInterval = limits.timeout, limits.deadline
	}
}

// Performs a line that fires timers, and returns false for any other. Decoding it would count as the library's work.
func fireTimers(line []byte) bool {
	if stopped == nil {
		return false
	}
	switch string(line) {
	case `{"command":"gossip"}`:
		setProbeLimits(patientLimits)
		stopped.gossip <- time.Time{}
	case `{"command":"cycle"}`:
		setProbeLimits(patientLimits)
		for stopped.sinceGossip += stopped.probeInterval; stopped.sinceGossip >= stopped.gossipInterval; {
			stopped.sinceGossip -= stopped.gossipInterval
			stopped.gossip <- time.Time{}
		}
		stopped.probe <- time.Time{}
	case `{"command":"time-out"}`:
		setProbeLimits(briefLimits)
		stopped.probe <- time.Time{}
	default:
		return false
	}
	return true
}
