/** The process that plays all scripted peers, on their host in the virtual network. It exits when its stdin closes. */
import { createInterface } from 'node:readline'
import type { PeersCommand } from './control.ts'
import { PeerServer } from './peer-server.ts'

let server: PeerServer | undefined
for await (const line of createInterface({ input: process.stdin })) {
  if (server === undefined) {
    server = new PeerServer(JSON.parse(line))
    await server.listen()
    continue
  }
  const command: PeersCommand = JSON.parse(line)
  if (command.kind === 'status' || command.kind === 'exchanges')
    process.stdout.write(`${JSON.stringify(server[command.kind]())}\n`)
  else server.handle(command)
}
process.exit()
