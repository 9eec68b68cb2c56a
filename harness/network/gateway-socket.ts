/** A short-lived program that opens a listening socket in the gateway's namespace and passes it to the harness. */
import { createServer } from 'node:net'

const server = createServer()
server.listen(0, process.argv[2], () => process.send?.('', server))
