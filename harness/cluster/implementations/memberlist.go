// A member of a memberlist cluster that speaks swimbench's agent contract: JSON lines on stdout, commands on stdin.
// It adds nothing to the library: what it tells is what the library tells its delegate. Its packets tell the rest.
package main

import (
	"bufio"
	"encoding/base64"
	"encoding/json"
	"flag"
	"log"
	"net"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/hashicorp/memberlist"
)

type event map[string]interface{}

// Lines wait here, so that no member waits for whoever reads them.
var lines = make(chan event, 1<<14)

type delegate struct{}

func (delegate) NotifyJoin(node *memberlist.Node)   { tell(node.Name, "alive") }
func (delegate) NotifyLeave(node *memberlist.Node)  { tell(node.Name, "dead") }
func (delegate) NotifyUpdate(node *memberlist.Node) {}

func tell(member string, state string) {
	lines <- event{"event": "member", "peer": member, "state": state}
}

var presets = map[string]func() *memberlist.Config{
	"lan":   memberlist.DefaultLANConfig,
	"wan":   memberlist.DefaultWANConfig,
	"local": memberlist.DefaultLocalConfig,
}

// What it goes by, in our names; see agent/protocol/config.ts. A checkout may have defaults of its own.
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

func main() {
	var seeds []string
	bind := flag.String("bind", "", "host:port")
	advertise := flag.String("advertise", "", "host:port that peers are told")
	name := flag.String("name", "", "node name")
	key := flag.String("key", "", "gossip key in base64; empty for no encryption")
	preset := flag.String("preset", "lan", "lan, wan or local")
	version := flag.String("version", "", "the library's")
	flag.Func("join", "host:port of a member", func(seed string) error {
		seeds = append(seeds, seed)
		return nil
	})
	turned := flag.String("config", "{}", "what differs from the preset, as JSON of memberlist.Config")
	patience := flag.Duration("leave", time.Second, "how long a goodbye may take")
	flag.Parse()

	config := presets[*preset]()
	settings := json.NewDecoder(strings.NewReader(*turned))
	// An older library may lack one.
	settings.DisallowUnknownFields()
	check(settings.Decode(config))
	config.Name = *name
	config.BindAddr, config.BindPort = splitAddress(*bind)
	config.AdvertiseAddr, config.AdvertisePort = splitAddress(*advertise)
	secret, err := base64.StdEncoding.DecodeString(*key)
	check(err)
	config.SecretKey = secret
	config.Events = delegate{}
	list, err := memberlist.Create(config)
	check(err)

	go write()
	lines <- event{
		"event":          "ready",
		"implementation": event{"name": "memberlist", "version": *version},
		"settings":       settingsOf(config),
	}
	go join(list, seeds)
	obey(list, *patience)
}

func splitAddress(address string) (string, int) {
	host, portText, err := net.SplitHostPort(address)
	check(err)
	port, err := strconv.Atoi(portText)
	check(err)
	return host, port
}

func write() {
	out := json.NewEncoder(os.Stdout)
	for line := range lines {
		check(out.Encode(line))
	}
}

func join(list *memberlist.Memberlist, seeds []string) {
	for len(seeds) > 0 {
		if count, _ := list.Join(seeds); count > 0 {
			break
		}
		time.Sleep(time.Second)
	}
	lines <- event{"event": "joined"}
}

// Returns when somebody said so, or when nobody is there any more to say anything.
func obey(list *memberlist.Memberlist, patience time.Duration) {
	for in := bufio.NewScanner(os.Stdin); in.Scan(); {
		var told struct{ Command string }
		if json.Unmarshal(in.Bytes(), &told) != nil {
			continue
		}
		if told.Command == "leave" {
			list.Leave(patience)
		}
		if told.Command == "leave" || told.Command == "shutdown" {
			return
		}
	}
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
