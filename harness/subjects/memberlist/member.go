// A memberlist member for swimbench. It reports what the library tells its EventDelegate.
// Built with ../member-code/contract.go.
package main

import (
	"log"

	"github.com/hashicorp/memberlist"
)

type delegate struct{ updates *broadcaster }

func (d delegate) NotifyJoin(node *memberlist.Node) {
	d.updates.countMember(1)
	reportPeer(node.Name, node.Addr, node.Port, "alive")
}

// Called for failures and graceful leaves alike. node.State is always StateAlive here, so it cannot tell them apart.
func (d delegate) NotifyLeave(node *memberlist.Node) {
	d.updates.countMember(-1)
	reportPeer(node.Name, node.Addr, node.Port, "dead")
}

func (delegate) NotifyUpdate(*memberlist.Node) {}

// The member sends the message to itself, so that both ends are counted. It knows the message already, and does not gossip it.
func reliableMessages(app *application) func() {
	self, message := *app.list.LocalNode(), seal(nil, 1024, "message")
	app.isNew(message)
	return func() {
		if err := app.list.SendReliable(&self, message); err != nil {
			log.Print("cannot send a reliable message: ", err)
		}
	}
}

func main() {
	config := configFromFlags()
	updates := newBroadcaster(config, reportUpdate)
	config.Events = delegate{updates}
	reportsAcks = wantsRtt
	app, err := create(config, updates, violation)
	check(err)
	stopTimers(app.list)
	calls = app.calls()
	if isCostRun {
		sideCall = reliableMessages(app)
	}

	go writeEvents("memberlist", "each", config)
	go joinOnce(app.list.Join)
	leave := func() error { return app.leave(*leaveTimeout) }
	serve(leave, app.list.Shutdown, publisher{updates.publish, updates.NumQueued})
}
