// A memberlist member for swimbench. It reports what the library tells its EventDelegate.
// Built with ../building/contract.go.
package main

import "github.com/hashicorp/memberlist"

type delegate struct{}

func (delegate) NotifyJoin(node *memberlist.Node) {
	reportPeer(node.Name, node.Addr, node.Port, "alive")
}

// Called for failures and graceful leaves alike. node.State is always StateAlive here, so it cannot tell them apart.
func (delegate) NotifyLeave(node *memberlist.Node) {
	reportPeer(node.Name, node.Addr, node.Port, "dead")
}

func (delegate) NotifyUpdate(*memberlist.Node) {}

func main() {
	config := configFromFlags()
	config.Events = delegate{}
	list, err := memberlist.Create(config)
	check(err)

	go writeEvents("memberlist", config)
	go joinOnce(list.Join)
	readCommands(func() error { return list.Leave(*leaveTimeout) })
}
