/**
 * Runs a command twice at once, beside another program that sends its first argument to itself and to the default ports.
 * Prints both results, and the sockets that are left. It needs a network namespace of its own.
 */
import { createSocket } from 'node:dgram'
import { boundSockets } from '../../harness/machine/port-owner.ts'
import { DEFAULT_BASE_PORT } from '../../harness/machine/ports.ts'
import { cli } from './cli.ts'

const OWN_PORT = 5353
const [secret = '', ...args] = process.argv.slice(2)
const other = createSocket('udp4').bind(OWN_PORT, '127.0.0.1')
const timer = setInterval(() => {
  for (const port of [OWN_PORT, DEFAULT_BASE_PORT]) other.send(secret, port, '127.0.0.1')
}, 5)
const results = await Promise.all(['one', 'other'].map((name) => cli([...args, '--name', name])))
clearInterval(timer)
await new Promise<void>((resolve) => other.close(resolve))
console.log(JSON.stringify({ results, left: await boundSockets() }))
