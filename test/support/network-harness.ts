/**
 * A minimal harness process that tests can kill or run as another user. It opens a virtual network, has one host send a
 * greeting to another, and prints the result as one line of JSON. It exits when its stdin closes.
 */
import { startCommand } from '../../harness/machine/command.ts'
import { VirtualNetwork } from '../../harness/network/virtual-network.ts'
import { ECHO, HELLO } from './host-programs.ts'

await using network = await VirtualNetwork.open({ seed: 1, forwarding: process.argv[2] })
const [one, other] = [await network.addHost(), await network.addHost()]
const start = async (program: readonly string[], host = other) => {
  const { file, args } = host.enter(process.execPath, program)
  const command = await startCommand(file, args, { bound: true })
  const { value: line } = await command.lines().next()
  return { command, line }
}
await using echo = (await start(ECHO)).command
const hello = await start([...HELLO, other.address], one)
const { forwarding: path } = await network.usage()
console.log(JSON.stringify({ heard: hello.line, path, pids: [echo.pid], uid: process.getuid?.() }))
for await (const _ of process.stdin) break
