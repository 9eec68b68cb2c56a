// The smallest member that swimbench can measure. It sends its peers five heartbeats a second, and declares a peer
// dead after two seconds of silence.
//
//	go build member.go && swimbench run './member --bind {address} --join {seeds}' --scenario crash
package main

import (
	"bufio"
	"encoding/json"
	"flag"
	"net"
	"os"
	"strings"
	"time"
)

const greeting, silence = 200 * time.Millisecond, 2 * time.Second

type event map[string]string

func tell(line event) { json.NewEncoder(os.Stdout).Encode(line) }

func main() {
	known := map[string]bool{}
	heard := map[string]time.Time{} // time of the last heartbeat from each live peer
	bind := flag.String("bind", "", "")
	flag.Func("join", "", func(seed string) error { known[seed] = true; return nil })
	flag.Parse()
	network, err := net.ListenPacket("udp", *bind)
	if err != nil {
		panic(err)
	}
	send := func(text, peer string) {
		address, _ := net.ResolveUDPAddr("udp", peer)
		network.WriteTo([]byte(text), address)
	}
	tell(event{"event": "ready"})

	// Exit when told to on stdin, or when stdin closes.
	over := make(chan bool)
	go func() {
		for in := bufio.NewScanner(os.Stdin); in.Scan(); {
			if strings.Contains(in.Text(), `"leave"`) || strings.Contains(in.Text(), `"shutdown"`) {
				break
			}
		}
		close(over)
	}()

	var greeted time.Time
	buffer := make([]byte, 65536)
	for {
		select {
		case <-over:
			for peer := range known {
				send("bye", peer)
			}
			return
		default:
		}
		if time.Since(greeted) > greeting {
			greeted = time.Now()
			living := []string{}
			for peer := range heard {
				living = append(living, peer)
			}
			for peer := range known {
				send(strings.Join(living, " "), peer)
			}
		}
		for peer, at := range heard {
			if time.Since(at) > silence {
				delete(heard, peer)
				tell(event{"event": "member", "peer": peer, "state": "dead"})
			}
		}
		network.SetReadDeadline(time.Now().Add(greeting / 4))
		size, from, err := network.ReadFrom(buffer)
		if err != nil {
			continue
		}
		peer, text := from.String(), string(buffer[:size])
		_, isAlive := heard[peer]
		if text == "bye" {
			delete(known, peer)
			delete(heard, peer)
			tell(event{"event": "member", "peer": peer, "state": "left"})
			continue
		}
		if !isAlive {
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
