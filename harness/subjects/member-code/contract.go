// Flags, events and commands of swimbench's agent contract, shared by the Go member programs.
package main

import (
	"bufio"
	"bytes"
	"encoding/base64"
	"encoding/json"
	"flag"
	"fmt"
	"log"
	"math/rand"
	"net"
	"os"
	"reflect"
	"runtime"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/hashicorp/memberlist"
)

type event map[string]interface{}

// How a member publishes an update, and how many messages wait in its broadcast queue.
type publisher struct {
	publish func(payload []byte) error
	queued  func() int
}

// One call to the library's public API. It may block, and it runs concurrently with other calls and with a leave.
type call func(random *rand.Rand)

// Further calls wait, and those that find no room are dropped.
const callsInFlightMax, callsWaitingMax = 64, 256

// In the random case, a member runs on after its leave, so that calls follow it and their violations are printed.
const timeAfterLeave = 200 * time.Millisecond

// This much of a payload identifies an update.
const updateIDBytes = 16

// A whole payload lets swimbench see damage. Of a larger one only the id is printed, to keep the output cheap.
const printedBytesMax = 2048

var (
	bind         = flag.String("bind", "", "host:port to listen on")
	advertise    = flag.String("advertise", "", "host:port that peers use")
	name         = flag.String("name", "", "node name")
	key          = flag.String("key", "", "gossip key in base64; empty for no encryption")
	preset       = flag.String("preset", "lan", "lan, wan or local")
	version      = flag.String("version", "", "the library's version")
	overrides    = flag.String("config", "{}", "changes to the preset, as JSON for memberlist.Config")
	leaveTimeout = flag.Duration("leave", time.Second, "time limit for a graceful leave")
)

// Buffered, because memberlist holds its member lock during callbacks.
var events = make(chan interface{}, 1<<14)

// The settings that `check --case random` drew for this run, or those of the second profile of `compare --cost`. Nil in
// all other runs.
var features map[string]interface{}

// What `exercise` chooses from. A member sets it before writeEvents.
var calls []call

// swimbench asks for RTTs where it cannot capture packets. A member that can report them sets `reportsAcks`.
var wantsRtt, reportsAcks = os.Getenv("SWIMBENCH_REPORT_RTT") != "", false

// Not zero once the member has begun to shut its library down.
var shuttingDown int32

func isShuttingDown() bool { return atomic.LoadInt32(&shuttingDown) != 0 }

// The library's log. Work that is under way during a shutdown fails on the closed sockets, which is no fault.
type libraryLog struct{}

func (libraryLog) Write(line []byte) (int, error) {
	if isShuttingDown() {
		return len(line), nil
	}
	return os.Stderr.Write(line)
}

func init() {
	if text := os.Getenv("SWIMBENCH_FEATURES"); text != "" {
		check(json.Unmarshal([]byte(text), &features))
	}
}

var presets = map[string]func() *memberlist.Config{
	"lan":   memberlist.DefaultLANConfig,
	"wan":   memberlist.DefaultWANConfig,
	"local": memberlist.DefaultLocalConfig,
}

// The settings in effect, named as in agent/protocol/config.ts. A checkout may have its own defaults.
func settingsOf(config *memberlist.Config) event {
	confirmations := config.SuspicionMult - 2
	if confirmations < 0 {
		confirmations = 0
	}
	return event{
		"probeIntervalMs":   milliseconds(config.ProbeInterval),
		"probeTimeoutMs":    milliseconds(config.ProbeTimeout),
		"suspicionMs":       milliseconds(config.ProbeInterval) * float64(config.SuspicionMult),
		"suspicionStretch":  config.SuspicionMaxTimeoutMult,
		"confirmationCount": confirmations,
		"gossipIntervalMs":  milliseconds(config.GossipInterval),
		"gossipFanout":      config.GossipNodes,
		"antiEntropyMs":     milliseconds(config.PushPullInterval),
		"relayCount":        config.IndirectChecks,
		"retransmitFactor":  config.RetransmitMult,
		"localHealthMax":    config.AwarenessMaxMultiplier - 1,
		"datagramBytesMax":  config.UDPBufferSize,
	}
}

func milliseconds(duration time.Duration) float64 {
	return float64(duration) / float64(time.Millisecond)
}

// The arguments after the flags are the seeds.
func configFromFlags() *memberlist.Config {
	flag.Parse()
	config := presets[*preset]()
	applyMemberlistFeatures(config)
	decoder := json.NewDecoder(strings.NewReader(*overrides))
	// An older library may lack a setting.
	decoder.DisallowUnknownFields()
	check(decoder.Decode(config))
	config.Name, config.LogOutput = *name, libraryLog{}
	config.BindAddr, config.BindPort = splitAddress(*bind)
	config.AdvertiseAddr, config.AdvertisePort = splitAddress(*advertise)
	secret, err := base64.StdEncoding.DecodeString(*key)
	check(err)
	if len(secret) > 0 {
		config.SecretKey = secret
	}
	liveConfig = config
	return config
}

// A numeric feature, or 0 if it was not drawn.
func feature(name string) int {
	number, _ := features[name].(float64)
	return int(number)
}

// Sets the fields of a struct that `values` names, with durations in milliseconds. An older library may lack a field.
func setFields(target interface{}, values map[string]interface{}) {
	for name, value := range values {
		if field := reflect.ValueOf(target).Elem().FieldByName(name); field.CanSet() {
			if _, isDuration := field.Interface().(time.Duration); isDuration {
				value = value.(float64) * float64(time.Millisecond)
			}
			field.Set(reflect.ValueOf(value).Convert(field.Type()))
		}
	}
}

// Applies MEMBERLIST_FEATURES of ../memberlist/features.ts.
func applyMemberlistFeatures(config *memberlist.Config) {
	setFields(config, features)
	setFields(config, event{"Label": strings.Repeat("l", feature("labelBytes"))})
	if size := feature("keyBytes"); size > 0 {
		config.SecretKey = bytes.Repeat([]byte{'k'}, size)
	}
	// The documented steps from plain to encrypted gossip.
	config.GossipVerifyIncoming = config.GossipVerifyIncoming && features["verify"] == nil
	config.GossipVerifyOutgoing = config.GossipVerifyOutgoing && features["verify"] != "none"
	if features["allowList"] == true {
		_, ipv4, _ := net.ParseCIDR("0.0.0.0/0")
		_, ipv6, _ := net.ParseCIDR("::/0")
		setFields(config, event{"CIDRsAllowed": []net.IPNet{*ipv4, *ipv6}})
	}
}

// The largest broadcast that certainly fits into a packet. A larger one could stay in the queue for ever.
func broadcastBytesMax(config *memberlist.Config) int {
	const headersBytesMax = 64
	return config.UDPBufferSize - feature("labelBytes") - headersBytesMax
}

// Returns a function that starts the call which a seed chooses, and never blocks.
func startExercise(calls []call) func(seed uint32) {
	waiting, inFlight := make(chan uint32, callsWaitingMax), make(chan bool, callsInFlightMax)
	if len(calls) > 0 {
		go func() {
			for seed := range waiting {
				inFlight <- true
				if isShuttingDown() {
					return
				}
				go func(seed uint32) {
					calls[int(seed%256)%len(calls)](rand.New(rand.NewSource(int64(seed))))
					<-inFlight
				}(seed)
			}
		}()
	}
	return func(seed uint32) {
		select {
		case waiting <- seed:
		default:
		}
	}
}

// Reports that the library broke its documented contract, which ends with a shutdown. Only numbers and addresses may vary
// in a message.
func violation(format string, values ...interface{}) {
	if !isShuttingDown() {
		events <- event{"event": "violation", "message": fmt.Sprintf(format, values...)}
	}
}

// Reports each direct ack with the RTT that memberlist has measured. `inner` is the application's own delegate, or nil.
type ackReporter struct{ inner memberlist.PingDelegate }

func (r *ackReporter) AckPayload() []byte {
	if r == nil || r.inner == nil {
		return nil
	}
	return r.inner.AckPayload()
}

func (r *ackReporter) NotifyPingComplete(peer *memberlist.Node, rtt time.Duration, payload []byte) {
	events <- event{"event": "ack", "peer": peer.Address(), "rttNs": rtt.Nanoseconds()}
	if r != nil && r.inner != nil {
		r.inner.NotifyPingComplete(peer, rtt, payload)
	}
}

func splitAddress(address string) (string, int) {
	host, portText, err := net.SplitHostPort(address)
	check(err)
	port, err := strconv.Atoi(portText)
	check(err)
	return host, port
}

func reportPeer(peerName string, ip net.IP, port uint16, state string) {
	if peerName != *name && !holdBack(heldReport{name: peerName, ip: ip, port: port, state: state}) {
		printPeer(peerName, ip, port, state)
	}
}

func printPeer(peerName string, ip net.IP, port uint16, state string) {
	address := net.JoinHostPort(ip.String(), strconv.Itoa(int(port)))
	events <- event{"event": "member", "peer": address, "id": peerName, "state": state}
}

func reportUpdate(payload []byte) {
	var report heldReport
	copy(report.updateID[:], payload)
	if !holdBack(report) {
		printUpdate(payload)
	}
}

// Encodes a struct, because a map would add a dozen allocations to those counted for each delivery.
func printUpdate(payload []byte) {
	events <- struct {
		Event   string `json:"event"`
		Payload string `json:"payload"`
	}{"update", printedPayload(payload)}
}

func printedPayload(payload []byte) string {
	if len(payload) > printedBytesMax {
		payload = payload[:updateIDBytes]
	}
	return string(payload)
}

// ReadMemStats stops all goroutines, so counters are reported only at the start and on request.
func reportCounters(updates publisher) {
	if isCostRun {
		reportCost()
		return
	}
	var memory runtime.MemStats
	runtime.ReadMemStats(&memory)
	events <- event{
		"event":  "counters",
		"values": event{"allocations": memory.Mallocs, "allocatedBytes": memory.TotalAlloc},
		"gauges": event{"broadcastQueue": updates.queued(), "goroutines": runtime.NumGoroutine()},
	}
}

// `delivery` is "each" or "latest".
func writeEvents(implementation, delivery string, config *memberlist.Config) {
	out := json.NewEncoder(os.Stdout)
	ready := event{
		"event":          "ready",
		"id":             *name,
		"implementation": event{"name": implementation, "version": *version},
		"settings":       settingsOf(config),
		"updates":        delivery,
	}
	if len(calls) > 0 {
		ready["exercise"] = true
	}
	if reportsAcks {
		ready["acks"] = true
	}
	check(out.Encode(ready))
	for next := range events {
		check(out.Encode(next))
	}
}

// Retries until one seed has answered, and never joins again.
func joinOnce(join func(seeds []string) (int, error)) {
	for flag.NArg() > 0 {
		if count, _ := join(flag.Args()); count > 0 {
			break
		}
		time.Sleep(time.Second)
	}
	dropBroadcasts()
	events <- event{"event": "joined"}
}

type commandLine struct {
	Command, Payload string
	Seed             uint32
}

// Obeys commands, and then shuts the library down as an application would. If that hangs, so does the member.
func serve(leave, shutDown func() error, updates publisher) {
	readCommands(leave, updates)
	atomic.StoreInt32(&shuttingDown, 1)
	if err := shutDown(); err != nil {
		log.Print("cannot shut down: ", err)
	}
}

// Returns after a leave or shutdown command, or at the end of stdin.
func readCommands(leave func() error, updates publisher) {
	exercise := startExercise(calls)
	reportCounters(updates)
	in := bufio.NewScanner(os.Stdin)
	in.Buffer(nil, 16<<20)
	for in.Scan() {
		if fireTimers(in.Bytes()) {
			continue
		}
		var line commandLine
		if json.Unmarshal(in.Bytes(), &line) != nil {
			continue
		}
		switch line.Command {
		case "publish":
			if err := updates.publish([]byte(line.Payload)); err != nil {
				log.Print("cannot publish: ", err)
			}
		case "exercise":
			exercise(line.Seed)
		case "report":
			reportCounters(updates)
		case "hold":
			hold()
		case "release":
			release()
		case "expire":
			expire()
		case "side-call":
			if sideCall != nil {
				sideCall()
			}
		case "leave":
			go keepExercising(in, exercise)
			if err := leave(); err != nil {
				log.Print(err)
			}
			if features != nil {
				time.Sleep(timeAfterLeave)
			}
			return
		case "shutdown":
			return
		}
	}
}

func keepExercising(in *bufio.Scanner, exercise func(seed uint32)) {
	for in.Scan() {
		var line commandLine
		if json.Unmarshal(in.Bytes(), &line) == nil && line.Command == "exercise" {
			exercise(line.Seed)
		}
	}
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
