// Serves Go's memory and goroutine profiles on a Unix socket, to a swimbench that has asked for them at the start.
package main

import (
	"bufio"
	"fmt"
	"net"
	"net/textproto"
	"os"
	"path"
	"runtime"
	"runtime/pprof"
	"strings"
)

func init() {
	socket := os.Getenv("SWIMBENCH_PPROF")
	if socket == "" {
		// Linking runtime/pprof turns sampling on, and its random choices would vary the instructions that are counted.
		runtime.MemProfileRate = 0
		return
	}
	// Go 1.17 to 1.19 ignore this setting.
	if at := strings.LastIndex(os.Getenv("GODEBUG"), "memprofilerate="); at >= 0 {
		fmt.Sscanf(os.Getenv("GODEBUG")[at:], "memprofilerate=%d", &runtime.MemProfileRate)
	}
	// A restarted member finds the socket of its earlier life.
	os.Remove(socket)
	listener, err := net.Listen("unix", socket)
	check(err)
	go serveProfiles(listener)
}

// Answers as net/http/pprof does, without adding an HTTP server to the measured program.
func serveProfiles(listener net.Listener) {
	for {
		connection, err := listener.Accept()
		if err != nil {
			return
		}
		request := textproto.NewReader(bufio.NewReader(connection))
		line, _ := request.ReadLine()
		request.ReadMIMEHeader()
		var target string
		fmt.Sscanf(line, "GET %s", &target)
		if strings.HasSuffix(target, "?gc=1&debug=1") {
			// Of the text form, swimbench reads only the total.
			runtime.GC()
			var stats runtime.MemStats
			runtime.ReadMemStats(&stats)
			fmt.Fprintf(connection, "HTTP/1.0 200 OK\r\n\r\n# HeapAlloc = %d\n", stats.HeapAlloc)
		} else if profile := pprof.Lookup(path.Base(strings.TrimSuffix(target, "?gc=1"))); profile != nil {
			if strings.HasSuffix(target, "?gc=1") {
				runtime.GC()
			}
			fmt.Fprint(connection, "HTTP/1.0 200 OK\r\n\r\n")
			profile.WriteTo(connection, 0)
		}
		connection.Close()
	}
}
