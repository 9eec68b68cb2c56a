// One member's process: memberlist's Transport and EventDelegate.
package main

import (
	"errors"
	"fmt"
	"log"
	"net"
	"net/netip"
	"slices"
	"strings"
	"syscall"
	"testing/synctest"
	"time"

	"github.com/hashicorp/memberlist"
)

const udpHeaderBytes = 28

// In the random case, more datagrams than this from one member are a storm, which would all but stop virtual time.
const datagramsPerSecondMax = 5000

type process struct {
	host      *host
	advertise netip.AddrPort
	config    *memberlist.Config
	app       *application
	exercise  func(seed uint32)
	updates   *broadcaster
	packets   chan *memberlist.Packet
	streams   chan net.Conn
	isDead    bool
	// Not nil during a pause, which postpones input and events until it ends.
	resumed   chan struct{}
	postponed []func()
	// By peer, as read from packets: the rank of the newest update, and whether that is a suspicion.
	ranks           map[string]int
	suspects        map[string]bool
	lastReceived    []byte
	lastPacketBytes int
	// The datagrams that were sent in this second of virtual time.
	second    int64
	datagrams int
	// See spreadSyncs.
	firstSyncDelay time.Duration
}

func start(c command) (*process, error) {
	if c.Advertise == "" {
		c.Advertise = c.Member
	}
	p := &process{
		advertise: netip.MustParseAddrPort(c.Advertise),
		packets:   make(chan *memberlist.Packet, 512),
		streams:   make(chan net.Conn, 128),
		ranks:     map[string]int{},
		suspects:  map[string]bool{},
	}
	world.Lock()
	p.host = hostAt(c.Member)
	p.host.process = p
	if c.Name != c.Member {
		ambiguous[c.Name], ambiguous[c.Member] = true, true
	}
	world.Unlock()
	var err error
	p.config, _ = configOf(setup)
	p.config.Name = c.Name
	if len(c.Key) > 0 {
		p.config.SecretKey = c.Key
	}
	p.config.Transport, p.config.Events, p.config.Logger = p, p, log.New(p, "", 0)
	p.updates = newBroadcaster(p.config, func(payload []byte) {
		p.report(event{"event": "update", "payload": printedPayload(payload)})
	})
	p.app, err = create(p.config, p.updates, func(format string, values ...any) {
		p.report(event{"event": "violation", "message": fmt.Sprintf(format, values...)})
	})
	p.exercise = startExercise(p.app.calls())
	return p, err
}

func (p *process) reportReady() {
	ready := event{"event": "ready", "id": p.config.Name, "updates": "each"}
	if features != nil {
		ready["exercise"] = true
	}
	p.report(ready)
}

// Like joinOnce in contract.go.
func (p *process) join(seeds []string) {
	for len(seeds) > 0 && !p.isDead {
		if count, _ := p.app.list.Join(seeds); count > 0 {
			break
		}
		time.Sleep(time.Second)
	}
	p.report(event{"event": "joined"})
}

func (p *process) leave() {
	// As in the member program, the process ends even if the leave timed out.
	_ = p.app.leave(duration(setup.Settings.LeaveMs))
	if features != nil {
		time.Sleep(timeAfterLeave)
	}
	p.report(event{"event": "left"})
	check(p.app.list.Shutdown())
}

// Pings the member until its acks carry no more gossip. Each join queues a broadcast for every member it learns of.
func (p *process) drainGossip() {
	const bareAckBytesMax = 64
	synctest.Wait()
	// The ping has no label and no encryption, and a PingDelegate makes acks larger.
	for isQueued := features == nil; isQueued; isQueued = p.lastPacketBytes > bareAckBytesMax {
		p.lastPacketBytes = 0
		p.packets <- &memberlist.Packet{Buf: emptyPing, From: p.host.endpoint, Timestamp: time.Now()}
		synctest.Wait()
	}
}

func (p *process) pause() {
	if p.resumed == nil {
		p.resumed = make(chan struct{})
	}
}

func (p *process) resume() {
	if p.resumed == nil {
		return
	}
	close(p.resumed)
	postponed := p.postponed
	p.resumed, p.postponed = nil, nil
	for _, action := range postponed {
		p.whenRunning(action)
	}
}

func (p *process) whenRunning(action func()) {
	if p.resumed != nil {
		p.postponed = append(p.postponed, action)
	} else if !p.isDead {
		action()
	}
}

// Blocks until a pause is over, and reports whether there was one.
func (p *process) awaitResume() bool {
	world.Lock()
	resumed := p.resumed
	world.Unlock()
	if resumed != nil {
		<-resumed
	}
	return resumed != nil
}

func (p *process) report(line event) {
	defer lock()()
	p.print(line)
}

// Silent while the cluster forms, and after Shutdown, which suspicion timers outlive.
func (p *process) print(line event) {
	p.whenRunning(func() {
		if !zero.IsZero() {
			line["agent"], line["timeNs"] = p.host.address, time.Since(zero)
			check(encoder.Encode(line))
			if line["event"] != "error" {
				offer(printed, struct{}{})
			}
		}
	})
}

// Takes memberlist's log, and passes on its warnings and errors, except those that WriteTo causes after a pause.
func (p *process) Write(entry []byte) (int, error) {
	message := strings.TrimSpace(string(entry))
	isProblem := strings.HasPrefix(message, "[ERR") || strings.HasPrefix(message, "[WARN")
	if isProblem && !strings.Contains(message, ": paused") {
		p.report(event{"event": "error", "code": "log", "message": message, "fatal": false})
	}
	return len(entry), nil
}

func (p *process) notify(node *memberlist.Node, state string, countChange int32) {
	p.updates.countMember(countChange)
	if !zero.IsZero() && node.Name != p.config.Name {
		defer lock()()
		// A peer that was forgotten may come back with a lower incarnation.
		delete(p.ranks, node.Name)
		delete(p.suspects, node.Name)
		line := event{"event": "member", "peer": node.Address(), "id": printedName(node.Name), "state": state}
		// Without its incarnation, a leave that arrives after the peer's restart would count as a false death.
		if state == "dead" && p.lastReceived != nil {
			readGossip(p.lastReceived, func(u update) {
				if u.messageType == deadType && u.peer == node.Name && u.reporter == u.peer {
					line["incarnation"] = u.incarnation
				}
			})
		}
		p.print(line)
	}
}

// A damaged packet can introduce a member with any name, but the id of an event has 1 to 256 characters.
func printedName(name string) string {
	if name == "" {
		return "(no name)"
	}
	return name[:min(len(name), 256)]
}

func (p *process) NotifyJoin(node *memberlist.Node)    { p.notify(node, "alive", 1) }
func (p *process) NotifyLeave(node *memberlist.Node)   { p.notify(node, "dead", -1) }
func (p *process) NotifyUpdate(*memberlist.Node)       {}
func (p *process) PacketCh() <-chan *memberlist.Packet { return p.packets }
func (p *process) StreamCh() <-chan net.Conn           { return p.streams }

func (p *process) FinalAdvertiseAddr(string, int) (net.IP, int, error) {
	return p.advertise.Addr().AsSlice(), int(p.advertise.Port()), nil
}

func (p *process) Shutdown() error {
	defer lock()()
	p.isDead = true
	p.resume()
	return nil
}

// Counts a datagram. Those of a storm are dropped, which ends it.
func (p *process) isStorming() bool {
	if now := time.Now().Unix(); now != p.second {
		p.second, p.datagrams = now, 0
	}
	if p.datagrams++; p.datagrams == datagramsPerSecondMax+1 {
		p.print(event{"event": "violation", "message": fmt.Sprintf("sent more than %d datagrams in a second", datagramsPerSecondMax)})
	}
	return p.datagrams > datagramsPerSecondMax
}

func (p *process) WriteTo(packet []byte, address string) (time.Time, error) {
	if zero.IsZero() {
		p.lastPacketBytes = len(packet)
		return time.Now(), nil
	}
	world.Lock()
	readGossip(packet, p.takeUpdate)
	world.Unlock()
	wasPaused := p.awaitResume()
	defer lock()()
	if p.isDead || p.host.isDown() {
		return time.Now(), &net.OpError{Op: "write", Net: "udp", Err: syscall.ENETUNREACH}
	}
	if features != nil && p.isStorming() {
		return time.Now(), nil
	}
	packet, to := slices.Clone(packet), hosts[address]
	arriving := damagedInTransit(p.host, to, "udp", udpHeaderBytes, packet)
	send(p.host, to, "udp", udpHeaderBytes+len(packet), func() {
		receiver := to.process
		receiver.whenRunning(func() {
			receiver.lastReceived = packet
			if len(receiver.suspects) > 0 {
				readGossip(packet, receiver.takeRefutation)
			}
			offer(receiver.packets, &memberlist.Packet{Buf: slices.Clone(arriving), From: p.host.endpoint, Timestamp: time.Now()})
		})
	})
	// Timers cannot be frozen, so a probe may have begun and expired during the pause. An error that is not
	// the network's makes memberlist drop that probe, which a frozen process would never have started.
	if wasPaused {
		return time.Now(), errors.New("paused")
	}
	return time.Now(), nil
}
