/** Small programs for the hosts of a virtual network, given as Node arguments. All of them use port 9000. */

/** The default buffer would overflow if a program were not scheduled while 300 datagrams arrive. */
const ROOMY = "{ type: 'udp4', recvBufferSize: 2 ** 20 }"

/** Echoes UDP and TCP. Prints `ready` once it listens. */
export const ECHO = [
  '-e',
  `const udp = require('dgram').createSocket(${ROOMY})
  udp.on('message', (text, from) => udp.send(text, from.port, from.address))
   const tcp = require('net').createServer((socket) => socket.on('error', () => {}).pipe(socket))
   udp.bind(9000, () => tcp.listen(9000, () => console.log('ready')))`,
]

/** Sends a greeting to an address over UDP and TCP, and prints the replies. */
export const HELLO = [
  '-e',
  `const [address] = process.argv.slice(1)
   const udp = require('dgram').createSocket('udp4')
   udp.bind(9000, () => udp.send('hello by UDP', 9000, address))
   udp.on('message', (text) => {
     udp.close()
     const tcp = require('net').connect(9000, address, () => tcp.write('hello by TCP'))
     tcp.on('data', (more) => { console.log(text + ', ' + more); tcp.destroy() })
   })`,
]

/**
 * Sends `count` numbered datagrams to an address, `gapMs` apart, and then waits `patienceMs` for echoes. Prints the
 * number and the RTT in milliseconds of each echo.
 */
export const COUNT = [
  '-e',
  `const [address, count, gapMs, patienceMs, awaited = 0] = process.argv.slice(1)
   const udp = require('dgram').createSocket(${ROOMY})
  const sentMs = [], echoes = []
   udp.on('message', (n) => {
     echoes.push([Number(n), performance.now() - sentMs[n]])
     if (echoes.length === Number(awaited)) endSoon()
   })
   const end = () => { console.log(JSON.stringify(echoes)); process.exit() }
   const endSoon = () => {
     if (sentMs.length >= count && echoes.length >= awaited) setTimeout(() => setImmediate(end), patienceMs)
   }
   const send = () => {
     const n = sentMs.push(performance.now()) - 1
     udp.send(String(n), 9000, address)
     if (n + 1 < count) setTimeout(send, gapMs)
     else endSoon()
   }
   udp.bind(9000, send)`,
]
