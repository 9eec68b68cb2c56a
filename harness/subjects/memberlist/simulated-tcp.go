// TCP over the simulated network: handshake, selective acknowledgements, and retransmission with Linux's default
// timers (RFC 6298, RFC 8985). There is no congestion window.
package main

import (
	"io"
	"net"
	"os"
	"slices"
	"syscall"
	"time"
)

const (
	synBytes, tcpHeaderBytes, resetBytes = 60, 52, 40
	segmentBytesMax                      = 1500 - tcpHeaderBytes
	initialRTO, minimumRTO               = time.Second, 200 * time.Millisecond
	// Timeouts before the backoff begins: tcp_syn_linear_timeouts, and one tail loss probe.
	linearSynTimeouts, linearDataTimeouts = 4, 1
	timeoutsMax                           = 8
	// In place of a segment's index.
	bareAck = -1
)

// The first segment in each direction is the SYN. A later one without data is the FIN.
type segment struct {
	data               []byte
	sentAt             time.Time
	order              int
	isAcked, isArrived bool
}

// One end of a connection.
type connection struct {
	process  *process
	remote   *host
	peer     *connection
	isServer bool
	segments []*segment
	// `timer` counts restarts of the retransmission timer, so that an outdated one does nothing.
	transmissions, timeouts, timer int
	rtt                            time.Duration
	// The peer's segments that have arrived in order, and their unread bytes.
	received        int
	unread          []byte
	isEOF, isClosed bool
	failure         error
	deadline        time.Time
	changed         chan struct{}
}

func newConnection(p *process, remote *host) *connection {
	return &connection{process: p, remote: remote, segments: []*segment{{}}, changed: make(chan struct{}, 1)}
}

func (p *process) DialTimeout(address string, timeout time.Duration) (net.Conn, error) {
	if zero.IsZero() {
		client, server := net.Pipe()
		hosts[address].process.streams <- server
		return client, nil
	}
	// A TCP ping has the rest of its probe interval as its timeout.
	if delay := p.firstSyncDelay; delay > 0 && timeout == p.config.TCPTimeout {
		p.firstSyncDelay = 0
		time.Sleep(delay)
	}
	p.awaitResume()
	world.Lock()
	c := newConnection(p, hosts[address])
	c.deadline = time.Now().Add(timeout)
	if p.host.isDown() {
		c.failure = syscall.ENETUNREACH
	}
	c.transmit(0)
	c.restartTimer()
	world.Unlock()
	err := c.await("dial", func() bool { return c.segments[0].isAcked })
	if err != nil {
		defer lock()()
		c.failure = err
		return nil, err
	}
	c.deadline = time.Time{}
	return c, nil
}

// Every packet acknowledges all segments that have arrived.
func (c *connection) transmit(index int) {
	if c.failure != nil || c.process.isDead {
		return
	}
	size := tcpHeaderBytes
	if index != bareAck {
		s := c.segments[index]
		c.transmissions++
		s.sentAt, s.order, size = time.Now(), c.transmissions, size+len(s.data)
	}
	if index == 0 {
		size = synBytes
	}
	var acked []*segment
	if c.peer != nil {
		acked = slices.DeleteFunc(slices.Clone(c.peer.segments), func(s *segment) bool { return !s.isArrived })
	}
	send(c.process.host, c.remote, "tcp", size, func() { c.arrive(index, acked) })
}

// A packet from `c` has reached the remote host.
func (c *connection) arrive(index int, acked []*segment) {
	if c.peer == nil && !c.remote.process.isDead {
		c.peer = newConnection(c.remote.process, c.process.host)
		c.peer.peer, c.peer.isServer = c, true
		c.peer.restartTimer()
	}
	to := c.peer
	isNewData := index != bareAck && !c.segments[index].isArrived && c.segments[index].data != nil
	if to == nil || to.process.isDead || to.failure != nil || to.isClosed && isNewData {
		send(c.remote, c.process.host, "tcp", resetBytes, func() {
			c.failure = syscall.ECONNRESET
			offer(c.changed, struct{}{})
		})
		return
	}
	defer offer(to.changed, struct{}{})
	to.takeAck(acked)
	if index == bareAck {
		return
	}
	c.segments[index].isArrived = true
	for ; to.received < len(c.segments) && c.segments[to.received].isArrived; to.received++ {
		data := c.segments[to.received].data
		to.unread, to.isEOF = append(to.unread, data...), to.received > 0 && data == nil
	}
	if to.isServer && !to.segments[0].isAcked {
		to.transmit(0)
	} else {
		to.transmit(bareAck)
	}
}

func (c *connection) takeAck(acked []*segment) {
	newest := 0
	for _, s := range acked {
		if s.isAcked {
			continue
		}
		s.isAcked, newest, c.rtt = true, max(newest, s.order), time.Since(s.sentAt)
		if c.isServer && s == c.segments[0] {
			c.process.whenRunning(func() { offer[net.Conn](c.process.streams, c) })
		}
	}
	if newest == 0 {
		return
	}
	// A segment is lost if one that was sent after it has arrived.
	for index, s := range c.segments {
		if !s.isAcked && s.order < newest {
			c.transmit(index)
		}
	}
	c.timeouts = 0
	c.restartTimer()
}

func (c *connection) restartTimer() {
	c.timer++
	timer, oldest := c.timer, slices.IndexFunc(c.segments, func(s *segment) bool { return !s.isAcked })
	if oldest < 0 || c.failure != nil || c.timeouts > timeoutsMax {
		return
	}
	timeout := (c.rtt + max(minimumRTO, 2*c.rtt)) << max(0, c.timeouts-linearDataTimeouts)
	if oldest == 0 && c.isServer {
		timeout = initialRTO << c.timeouts
	} else if oldest == 0 {
		timeout = initialRTO << max(0, c.timeouts-linearSynTimeouts)
	}
	schedule(time.Now().Add(timeout), func() {
		if timer == c.timer {
			c.timeouts++
			c.transmit(oldest)
			c.restartTimer()
		}
	})
}

func (c *connection) push(data []byte) {
	isIdle := !slices.ContainsFunc(c.segments, func(s *segment) bool { return !s.isAcked })
	c.segments = append(c.segments, &segment{data: data})
	c.transmit(len(c.segments) - 1)
	if isIdle {
		c.restartTimer()
	}
}

// Calls `try` with the lock held until it succeeds. As in Go's own sockets, an expired deadline takes precedence.
func (c *connection) await(operation string, try func() bool) error {
	for {
		c.process.awaitResume()
		var expired <-chan time.Time
		if !c.deadline.IsZero() {
			if !time.Now().Before(c.deadline) {
				return &net.OpError{Op: operation, Net: "tcp", Err: os.ErrDeadlineExceeded}
			}
			expired = time.After(time.Until(c.deadline))
		}
		world.Lock()
		isDone, failure := try(), c.failure
		world.Unlock()
		if isDone {
			return nil
		} else if failure != nil {
			return &net.OpError{Op: operation, Net: "tcp", Err: failure}
		}
		select {
		case <-c.changed:
		case <-expired:
		}
	}
}

func (c *connection) Read(buffer []byte) (count int, err error) {
	err = c.await("read", func() bool {
		count = copy(buffer, c.unread)
		c.unread = c.unread[count:]
		return count > 0 || c.isEOF
	})
	if err == nil && count == 0 {
		err = io.EOF
	}
	return count, err
}

func (c *connection) Write(data []byte) (int, error) {
	return len(data), c.await("write", func() bool {
		sent := damagedInTransit(c.process.host, c.remote, "tcp", tcpHeaderBytes, slices.Clone(data))
		for part := range slices.Chunk(sent, segmentBytesMax) {
			c.push(part)
		}
		return c.failure == nil
	})
}

func (c *connection) Close() error {
	defer lock()()
	if !c.isClosed {
		c.isClosed = true
		c.push(nil)
	}
	return nil
}

func (c *connection) LocalAddr() net.Addr                { return c.process.host.endpoint }
func (c *connection) RemoteAddr() net.Addr               { return c.remote.endpoint }
func (c *connection) SetDeadline(at time.Time) error     { c.deadline = at; return nil }
func (c *connection) SetReadDeadline(at time.Time) error { c.deadline = at; return nil }
func (c *connection) SetWriteDeadline(time.Time) error   { return nil }
