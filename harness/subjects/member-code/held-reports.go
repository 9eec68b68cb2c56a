// The commands of `compare --cost`. While a phase is measured, the member holds its reports back, so that formatting and
// printing them does not count as the library's work.
package main

import (
	"math"
	"net"
	"os"
	"reflect"
	"runtime"
	"runtime/debug"
	"sync"
	"time"

	"github.com/hashicorp/memberlist"
)

// More than any phase causes, so that holding a report allocates nothing.
const heldReportsMax = 4096

// The change of a peer, or an update if it has no state.
type heldReport struct {
	name, state string
	ip          net.IP
	port        uint16
	updateID    [updateIDBytes]byte
}

var isCostRun = os.Getenv("SWIMBENCH_COST") != ""

// The settings that memberlist uses. A member sets it before readCommands.
var liveConfig *memberlist.Config

// Uses the library in a way that no gossip of the peers causes, such as a reliable message. It goes with some of the
// updates. A member that has such a call sets it before readCommands.
var sideCall func()

// Waits until the library has cleaned up after those calls.
var awaitSideCalls = func() {}

// Locked during a phase. A member that polls its library for changes takes it for each poll.
var polling sync.Mutex

var held struct {
	sync.Mutex
	// Nil between phases.
	reports []heldReport
	atStart runtime.MemStats
	// The sums over all phases so far.
	allocations, allocatedBytes uint64
}

// Returns false if the report is to be printed now.
func holdBack(report heldReport) bool {
	if !isCostRun {
		return false
	}
	held.Lock()
	defer held.Unlock()
	if held.reports != nil {
		held.reports = append(held.reports, report)
	}
	return held.reports != nil
}

// Begins a phase.
func hold() {
	setProbeLimits(patientLimits)
	if held.reports == nil {
		polling.Lock()
		held.Lock()
		held.reports = make([]heldReport, 0, heldReportsMax)
		held.Unlock()
	}
	runtime.ReadMemStats(&held.atStart)
}

// Ends a phase, and prints its reports.
func release() {
	var memory runtime.MemStats
	runtime.ReadMemStats(&memory)
	held.Lock()
	defer held.Unlock()
	if held.reports == nil {
		return
	}
	held.allocations += memory.Mallocs - held.atStart.Mallocs
	held.allocatedBytes += memory.TotalAlloc - held.atStart.TotalAlloc
	for _, report := range held.reports {
		if report.state == "" {
			printUpdate(report.updateID[:])
		} else {
			printPeer(report.name, report.ip, report.port, report.state)
		}
	}
	held.reports = nil
	polling.Unlock()
}

// Lets the time pass for which memberlist remembers members that have gone.
func expire() {
	if liveConfig != nil {
		liveConfig.GossipToTheDeadTime = 0
	}
}

// The allocations of the phases, and the memory that is reachable now.
func reportCost() {
	awaitSideCalls()
	for len(events) > 0 {
		time.Sleep(time.Millisecond)
	}
	gauges := event{"liveBytes": liveBytes(), "goroutines": runtime.NumGoroutine(), "canHold": 1}
	if stopped != nil {
		gauges["canStep"] = 1
	}
	events <- event{
		"event":  "counters",
		"values": event{"allocations": held.allocations, "allocatedBytes": held.allocatedBytes},
		"gauges": gauges,
	}
}

// The least of three readings: a sync.Pool keeps its objects through one collection, and a probe can allocate during one.
func liveBytes() uint64 {
	least := uint64(math.MaxUint64)
	rounds := 3
	// The collector is off only under Valgrind, where each round is slow, and live memory is not judged.
	if os.Getenv("GOGC") == "off" {
		rounds = 1
	}
	for round := 0; round < rounds; round++ {
		// Unlike runtime.GC, it leaves the scavenger nothing to do in the next phase.
		debug.FreeOSMemory()
		var memory runtime.MemStats
		runtime.ReadMemStats(&memory)
		if memory.HeapAlloc < least {
			least = memory.HeapAlloc
		}
	}
	// The channel of events is the largest object of the member program itself.
	return least - uint64(cap(events))*uint64(reflect.TypeOf(events).Elem().Size())
}
