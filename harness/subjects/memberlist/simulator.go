// Runs unmodified memberlist members on virtual time, through public interfaces only.
// The protocol is in harness/cluster/simulation/library/README.md. Built with ../member-code/contract.go.
package main

import (
	"bufio"
	"bytes"
	"encoding/json"
	"fmt"
	"math/bits"
	"math/rand"
	"os"
	"reflect"
	"runtime"
	"runtime/debug"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/memberlist"
)

type command struct {
	Command, Member, Name, Advertise string
	Payload                          string
	Members, Seeds                   []string
	Key                              []byte
	Settings                         struct {
		Preset  string
		Config  json.RawMessage
		LeaveMs float64
	}
	Own, Features map[string]any
	Seed          uint32
	UntilNs       time.Duration
	Watch         bool
	ID            int
	SpareBytes    int64
	Conditions    *fault
}

var (
	// Guards all state of the simulator. It is never held while waiting, because that would stop virtual time.
	world   sync.Mutex
	output  = bufio.NewWriter(os.Stdout)
	encoder = json.NewEncoder(wholeLines{output})
	printed chan struct{}
	setup   command
	zero    time.Time
	// memberlist allocates 64 KiB per packet. Without this, a small heap would be collected all the time.
	ballast = make([]byte, 16<<20)
)

// Never splits a line between two writes, because a checkout of the library may print to the same pipe.
type wholeLines struct{ *bufio.Writer }

func (w wholeLines) Write(line []byte) (int, error) {
	if len(line) > w.Available() {
		check(w.Flush())
	}
	return w.Writer.Write(line)
}

func main() {
	// What the library prints is no event, even if it is JSON or lacks a line end.
	os.Stdout = os.Stderr
	runtime.GOMAXPROCS(1)
	// Only a test can have virtual time.
	test := testing.InternalTest{Name: "simulator", F: func(t *testing.T) { synctest.Test(t, serveSimulation) }}
	testing.Main(func(_, _ string) (bool, error) { return true, nil }, []testing.InternalTest{test}, nil, nil)
}

// Time passes only while this goroutine sleeps, not while it reads stdin.
func serveSimulation(*testing.T) {
	printed = make(chan struct{}, 1)
	for input := json.NewDecoder(os.Stdin); ; {
		var next command
		if input.Decode(&next) != nil {
			runtime.KeepAlive(ballast)
			os.Exit(0)
		}
		reply, err := perform(next)
		if err != nil {
			reply = event{"error": err.Error()}
		}
		synctest.Wait()
		check(encoder.Encode(reply))
		check(output.Flush())
	}
}

func perform(c command) (event, error) {
	// Under load, a heap that may only double spends two thirds of the CPU time on garbage collection.
	if c.SpareBytes > 0 {
		debug.SetMemoryLimit(debug.SetMemoryLimit(-1) + c.SpareBytes)
		debug.SetGCPercent(400)
	}
	switch c.Command {
	case "describe":
		config, err := configOf(c)
		return event{"settings": settingsOf(config), "own": ownSettings(config)}, err
	case "begin":
		setup, features = c, c.Features
		return event{}, form(c.Members)
	case "advance":
		advance(zero.Add(c.UntilNs), c.Watch)
		return event{"nowNs": time.Since(zero)}, nil
	case "start":
		p, err := start(c)
		if err == nil {
			p.reportReady()
			go p.join(c.Seeds)
		}
		return event{}, err
	case "kill":
		return event{}, hosts[c.Member].process.app.list.Shutdown()
	case "leave":
		go hosts[c.Member].process.leave()
		return event{}, nil
	}
	defer lock()()
	switch c.Command {
	case "publish":
		p := hosts[c.Member].process
		p.whenRunning(func() { check(p.updates.publish([]byte(c.Payload))) })
	case "exercise":
		p := hosts[c.Member].process
		p.whenRunning(func() { p.exercise(c.Seed) })
	case "report":
		// Members share a heap, so none has allocations of its own.
		for _, h := range hosts {
			if p := h.process; p.resumed == nil {
				p.print(event{"event": "counters", "gauges": event{"broadcastQueue": p.updates.NumQueued()}})
			}
		}
	case "pause":
		hosts[c.Member].process.pause()
	case "resume":
		hosts[c.Member].process.resume()
	case "disturb":
		faults[c.ID] = c.Conditions
		active = append(active, c.Conditions)
	case "restore":
		faults[c.ID].end()
	case "counts":
		f := faults[c.ID]
		return event{"cut": f.cut, "lost": f.lost, "held": f.held, "damaged": f.damaged}, nil
	case "traffic":
		members := []event{}
		for _, h := range hosts {
			members = append(members, event{"member": h.address, "udp": h.sent["udp"], "tcp": h.sent["tcp"]})
		}
		return event{"members": members}, nil
	default:
		return nil, fmt.Errorf("unknown command %q", c.Command)
	}
	return event{}, nil
}

func advance(until time.Time, watch bool) {
	var first chan struct{}
	if watch {
		printed = make(chan struct{}, 1)
		first = printed
	}
	timer := time.NewTimer(time.Until(until))
	defer timer.Stop()
	select {
	case <-timer.C:
	case <-first:
		time.Sleep(min(5*time.Millisecond, time.Until(until)))
	}
}

// Forms the cluster through memberlist's own joins, on a network without delay. `zero` is unset meanwhile.
func form(addresses []string) error {
	config, err := configOf(setup)
	if err != nil {
		return err
	}
	// Just below the estimate in simulator.ts. Without a limit, the heap grows to twice its live size.
	nodes := int64(len(addresses))
	debug.SetMemoryLimit(64<<20 + 150<<10*nodes + 600*nodes*nodes)
	// Tickers start in Create, so members created at the same time would probe in lockstep.
	offsets := make([]float64, len(addresses))
	for i := range offsets {
		offsets[i] = rand.Float64() * float64(max(config.ProbeInterval, config.GossipInterval))
	}
	slices.Sort(offsets)
	began, all := time.Now(), []*process{}
	for i, address := range addresses {
		time.Sleep(time.Until(began.Add(time.Duration(offsets[i]))))
		p, err := start(command{Member: address, Name: address})
		if err != nil {
			return err
		}
		all = append(all, p)
	}
	if features == nil {
		spreadSyncs(all, config.PushPullInterval)
	}
	synctest.Wait()
	for _, p := range all {
		p.config.UDPBufferSize, p.config.EnableCompression = 1<<30, false
	}
	// The first round introduces everyone to the seed, and the second to each other.
	for _, p := range slices.Concat(all[1:], all[1:]) {
		if _, err := p.app.list.Join(addresses[:1]); err != nil {
			return err
		}
		p.drainGossip()
	}
	all[0].drainGossip()
	zero = time.Now()
	for _, p := range all {
		p.config.UDPBufferSize, p.config.EnableCompression = config.UDPBufferSize, config.EnableCompression
		p.reportReady()
	}
	for i, p := range all {
		p.report(event{"event": "member", "peer": addresses[(i+1)%len(all)], "state": "alive", "incarnation": 1})
	}
	return nil
}

// Spreads the members' state syncs evenly over time, as in a cluster that has run for long. A new member waits for a
// random part of the interval before it starts its sync timer, so the members first spend one interval alone. Each sync
// is then due within the next. A large cluster syncs only every few intervals, so its members take turns to begin.
func spreadSyncs(all []*process, interval time.Duration) {
	const unscaledMembersMax, aloneMax = 32, 10 * time.Minute
	time.Sleep(min(interval, aloneMax))
	turns := 1 + bits.Len(uint(len(all)-1)/unscaledMembersMax)
	for i, p := range all {
		p.firstSyncDelay = time.Duration(i%turns) * interval
	}
}

func configOf(c command) (*memberlist.Config, error) {
	config := presets[c.Settings.Preset]()
	applyMemberlistFeatures(config)
	decoder := json.NewDecoder(bytes.NewReader(c.Settings.Config))
	// An older library may lack a setting.
	decoder.DisallowUnknownFields()
	err := decoder.Decode(config)
	setFields(config, c.Own)
	return config, err
}

// The exported durations, integers and switches of this version's Config, except those without effect on the protocol.
func ownSettings(config *memberlist.Config) event {
	own, fields := event{}, reflect.ValueOf(config).Elem()
	for _, field := range reflect.VisibleFields(fields.Type()) {
		if !field.IsExported() || slices.Contains([]string{"BindPort", "AdvertisePort", "QueueCheckInterval"}, field.Name) {
			continue
		}
		switch value := fields.FieldByIndex(field.Index).Interface().(type) {
		case time.Duration:
			own[field.Name] = event{"kind": "duration", "value": milliseconds(value)}
		case int:
			own[field.Name] = event{"kind": "count", "value": value}
		case bool:
			own[field.Name] = event{"kind": "switch", "value": value}
		}
	}
	return own
}

func lock() (unlock func()) {
	world.Lock()
	return world.Unlock
}

func duration(ms float64) time.Duration {
	return time.Duration(ms * float64(time.Millisecond))
}

// Drops the value if the channel is full.
func offer[T any](channel chan T, value T) {
	select {
	case channel <- value:
	default:
	}
}
