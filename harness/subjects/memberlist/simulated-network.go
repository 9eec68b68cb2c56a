// An in-memory IP network with the faults of the virtual switch. It opens no socket. Callers hold the lock.
package main

import (
	"encoding/json"
	"math/rand"
	"net"
	"net/netip"
	"slices"
	"sort"
	"time"
)

const (
	linkDelay    = 100 * time.Microsecond
	reorderDelay = 10 * time.Millisecond
	queueTimeMax = time.Second
)

type host struct {
	address  string
	endpoint net.Addr
	// The latest one, which may be dead.
	process *process
	sent    map[string]*volume
	// Packets that a slow member has not read yet, and when it reads next.
	inbox  []task
	readAt time.Time
}

type volume struct {
	Packets int `json:"packets"`
	Bytes   int `json:"bytes"`
}

// `Conditions` in harness/network/conditions/conditions.ts.
type fault struct {
	From, To                             addressSet
	Protocol                             string
	LargerThanBytes                      int
	Cut, InterfaceDown, Hold, Replay     bool
	Loss, Duplicates, Reordering, Damage float64
	DelayMs, JitterMs, StarvedMs         float64
	BytesPerSecond                       float64
	cut, lost, held, damaged             int
	kept                                 []func()
}

// Nil contains every address.
type addressSet map[string]bool

type route struct {
	from, to *host
	protocol string
}

// Kept while a route has delayed packets: when it can send again, and when its last packet arrives.
type backlog struct{ freeAt, arrivesAt time.Time }

type task struct {
	at  time.Time
	run func()
}

var (
	hosts    = map[string]*host{}
	faults   = map[int]*fault{}
	active   []*fault
	backlogs = map[route]backlog{}
	// In order of time, then of scheduling. Go runs timers with equal times in any order.
	tasks []task
	// When the pending timers fire, the latest first.
	alarms []time.Time
)

func schedule(at time.Time, run func()) {
	index := sort.Search(len(tasks), func(i int) bool { return tasks[i].at.After(at) })
	tasks = slices.Insert(tasks, index, task{at, run})
	wakeBy(at)
}

// Each alarm has a new timer. Resetting a pending one makes Go rebuild its heap, which holds the timers of all members.
func wakeBy(at time.Time) {
	if len(alarms) > 0 && !alarms[len(alarms)-1].After(at) {
		return
	}
	alarms = append(alarms, at)
	time.AfterFunc(time.Until(at), runDueTasks)
}

func runDueTasks() {
	world.Lock()
	defer world.Unlock()
	now := time.Now()
	for len(alarms) > 0 && !alarms[len(alarms)-1].After(now) {
		alarms = alarms[:len(alarms)-1]
	}
	for len(tasks) > 0 && !tasks[0].at.After(now) {
		next := tasks[0]
		tasks = tasks[1:]
		next.run()
	}
	if len(tasks) > 0 {
		wakeBy(tasks[0].at)
	}
}

func hostAt(address string) *host {
	if hosts[address] == nil {
		endpoint := net.UDPAddrFromAddrPort(netip.MustParseAddrPort(address))
		hosts[address] = &host{address: address, endpoint: endpoint, sent: map[string]*volume{"udp": {}, "tcp": {}}}
	}
	return hosts[address]
}

// Sends one IP packet. `to` is nil if no host has the address.
func send(from, to *host, protocol string, size int, deliver func()) {
	if from.isDown() {
		return
	}
	from.sent[protocol].Packets++
	from.sent[protocol].Bytes += size
	if to == nil {
		return
	}
	var selected []*fault
	var delayMs, jitterMs, sendingS float64
	isDropped, isReordered, copies := false, false, 1
	for _, f := range active {
		if !f.selects(from, to, protocol, size) {
			continue
		}
		selected = append(selected, f)
		if f.Cut || f.InterfaceDown {
			f.cut, isDropped = f.cut+1, true
		} else if rand.Float64() < f.Loss {
			f.lost, isDropped = f.lost+1, true
		}
		delayMs, jitterMs = delayMs+f.DelayMs, jitterMs+f.JitterMs
		isReordered = isReordered || rand.Float64() < f.Reordering
		if rand.Float64() < f.Duplicates {
			copies = 2
		}
		if f.BytesPerSecond > 0 {
			sendingS = max(sendingS, float64(size)/f.BytesPerSecond)
		}
	}
	arrive := func() { to.receive(deliver) }
	if isDropped || keep(selected, arrive) {
		return
	}
	now, path := time.Now(), route{from, to, protocol}
	queue := backlogs[path]
	queue.freeAt = later(now, queue.freeAt).Add(duration(1000 * sendingS))
	if queue.freeAt.Sub(now) > queueTimeMax {
		return
	}
	at := queue.freeAt.Add(linkDelay + duration(max(0, delayMs+jitterMs*(2*rand.Float64()-1))))
	if isReordered {
		at = at.Add(reorderDelay)
	} else if at = later(at, queue.arrivesAt); at.Sub(now) > linkDelay {
		queue.arrivesAt = at
		backlogs[path] = queue
	}
	schedule(at, func() {
		if backlogs[path].arrivesAt.Equal(at) {
			delete(backlogs, path)
		}
		for range copies {
			arrive()
		}
	})
}

// Gives the packet to each replay and to the oldest hold. Reports whether it is held.
func keep(selected []*fault, arrive func()) (isHeld bool) {
	for _, f := range selected {
		if f.Replay || f.Hold && !isHeld {
			f.kept, f.held, isHeld = append(f.kept, arrive), f.held+1, isHeld || f.Hold
		}
	}
	return isHeld
}

func (f *fault) selects(from, to *host, protocol string, size int) bool {
	return f.From.has(from) && f.To.has(to) && size > f.LargerThanBytes && (f.Protocol == "" || f.Protocol == protocol)
}

func (f *fault) end() {
	active = slices.DeleteFunc(active, func(other *fault) bool { return other == f })
	for _, h := range hosts {
		h.readInbox()
	}
	for _, arrive := range f.kept {
		schedule(time.Now().Add(linkDelay), arrive)
	}
	f.kept = nil
}

func (h *host) receive(deliver func()) {
	h.inbox = append(h.inbox, task{time.Now(), deliver})
	h.readInbox()
}

func (h *host) readInbox() {
	var lag time.Duration
	for _, f := range active {
		if f.StarvedMs > 0 && f.To.has(h) {
			lag += duration(f.StarvedMs)
		}
	}
	for len(h.inbox) > 0 && time.Since(h.inbox[0].at) >= lag {
		next := h.inbox[0]
		h.inbox = h.inbox[1:]
		next.run()
	}
	if len(h.inbox) > 0 && !h.readAt.Equal(h.inbox[0].at.Add(lag)) {
		h.readAt = h.inbox[0].at.Add(lag)
		schedule(h.readAt, h.readInbox)
	}
}

func (h *host) isDown() bool {
	return slices.ContainsFunc(active, func(f *fault) bool { return f.InterfaceDown && f.To.has(h) })
}

func (s addressSet) has(h *host) bool { return s == nil || s[h.address] }

func (s *addressSet) UnmarshalJSON(text []byte) error {
	var addresses []string
	err := json.Unmarshal(text, &addresses)
	*s = addressSet{}
	for _, address := range addresses {
		(*s)[address] = true
	}
	return err
}

func later(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}
