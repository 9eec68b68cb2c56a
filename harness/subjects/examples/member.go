// The smallest member that swimbench can measure. It sends its peers five heartbeats a second, and declares a peer
// dead after two seconds of silence. For --updates, it sends each update once to every peer. For
// `check --case random`, it reads a feature and answers `exercise`.
//
//	go build member.go && swimbench run './member --bind {address} --join {seeds}' --scenario crash
package main

import (
	"encoding/json"
	"flag"
	"net"
	"os"
	"strings"
	"time"
)

const silence = 2 * time.Second

type event map[string]interface{}
type command struct {
	Command, Payload string
	Seed             uint32
}
type packet struct{ peer, text string }

func tell(line event) { json.NewEncoder(os.Stdout).Encode(line) }

func main() {
	known := map[string]bool{}
	heard := map[string]time.Time{} // time of the last heartbeat from each live peer
	bind := flag.String("bind", "", "")
	flag.Func("join", "", func(seed string) error { known[seed] = true; return nil })
	flag.Parse()
	delete(known, *bind)
	features := struct{ GreetingMs time.Duration }{200} // drawn from an adapter's `features`
	json.Unmarshal([]byte(os.Getenv("SWIMBENCH_FEATURES")), &features)
	network, err := net.ListenPacket("udp", *bind)
	if err != nil {
		panic(err)
	}
	sendToAll := func(text string) {
		for peer := range known {
			address, _ := net.ResolveUDPAddr("udp", peer)
			network.WriteTo([]byte(text), address)
		}
	}
	// Stand-ins for a library's public API.
	calls := []func(){
		func() { sendToAll("") },
		func() {
			if _, isPeer := heard[*bind]; isPeer {
				tell(event{"event": "violation", "message": "the member lists itself as a peer"})
			}
		},
	}
	tell(event{"event": "ready", "updates": "each", "exercise": true})

	commands, packets, ticks := make(chan command), make(chan packet), time.Tick(features.GreetingMs*time.Millisecond)
	go func() {
		var next command
		for in := json.NewDecoder(os.Stdin); in.Decode(&next) == nil; {
			commands <- next
		}
		commands <- command{Command: "shutdown"}
	}()
	go func() {
		for buffer := make([]byte, 65536); ; {
			if size, from, err := network.ReadFrom(buffer); err == nil {
				packets <- packet{from.String(), string(buffer[:size])}
			}
		}
	}()

	for {
		select {
		case next := <-commands:
			switch next.Command {
			case "publish":
				sendToAll("update " + next.Payload)
			case "exercise":
				calls[int(next.Seed%256)%len(calls)]()
			case "leave", "shutdown":
				sendToAll("bye")
				return
			}
		case <-ticks:
			living := []string{}
			for peer, at := range heard {
				if time.Since(at) > silence {
					delete(heard, peer)
					tell(event{"event": "member", "peer": peer, "state": "dead"})
				} else {
					living = append(living, peer)
				}
			}
			sendToAll(strings.Join(living, " "))
		case next := <-packets:
			peer, text := next.peer, next.text
			if strings.HasPrefix(text, "update ") {
				tell(event{"event": "update", "payload": strings.TrimPrefix(text, "update ")})
				continue
			}
			if text == "bye" {
				delete(known, peer)
				delete(heard, peer)
				tell(event{"event": "member", "peer": peer, "state": "left"})
				continue
			}
			if _, isAlive := heard[peer]; !isAlive {
				tell(event{"event": "member", "peer": peer, "state": "alive"})
			}
			heard[peer] = time.Now()
			for _, one := range append(strings.Fields(text), peer) {
				if one != *bind {
					known[one] = true
				}
			}
		}
	}
}
