/** The real tracers on a process that passes a secret through every kind of descriptor. */
import assert from 'node:assert/strict'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { test } from 'node:test'
import { startCommand } from '../../../../harness/machine/command.ts'
import { bpftrace } from '../../../../harness/syscalls/tracers/bpftrace.ts'
import { strace } from '../../../../harness/syscalls/tracers/strace.ts'
import { temporaryFolder } from '../../../support/temporary-folder.ts'
import { toolMissing } from '../../../support/tool-missing.ts'

/** The datagrams lie in the same buffer as the secret, and end within a word. */
const PROGRAM = `
import os, socket, sys
memory = memoryview(b'ping!' + b'Z' * 200)
secret = memory[5:]
print(flush=True)
sys.stdin.readline()
server = socket.create_server(('127.0.0.1', 0))
tcp = socket.create_connection(server.getsockname()), server.accept()[0]
for one, other in tcp, socket.socketpair(type=socket.SOCK_DGRAM):
    one.send(secret), other.recv(999), one.sendmsg([secret]), other.recvmsg(999)
for source, sink in os.pipe(), [os.open('/dev/zero', os.O_RDWR)] * 2:
    os.writev(sink, [secret]), os.read(source, 999)
udp = socket.socket(type=socket.SOCK_DGRAM)
udp.bind(('127.0.0.1', 0))
udp.sendto(memory[:5], udp.getsockname())
udp.sendmsg([memory[:5], b'and a second buffer'], [], 0, udp.getsockname())
print(flush=True)
sys.stdin.readline()`

/** bpftrace prints little-endian words as decimal numbers. */
function bytesOfWords(text: string): string {
  const words = (text.match(/(?<=^@\w+_data\[(?:-?\d+, ){12,})-?\d+/gm) ?? []).map(BigInt)
  return Buffer.from(BigInt64Array.from(words).buffer).toString('latin1')
}

for (const tool of [strace, bpftrace]) {
  test(`${tool.name} stores the bytes of UDP datagrams and no others`, {
    skip: await toolMissing(tool.name),
  }, async () => {
    await using folder = await temporaryFolder()
    await using running = await startCommand('python3', ['-c', PROGRAM], { stdin: 'pipe' })
    const lines = running.lines()
    await lines.next()
    const capturePath = join(folder.path, tool.captureName)
    const { signal } = new AbortController()
    const options = { pids: [running.pid], calls: undefined, capturePath, signal }
    await using attached = await tool.attach(options)
    running.write('\n')
    await lines.next()
    const whileTracing = await readFile(capturePath, 'utf8').catch(() => '')
    assert.deepEqual(await attached.stop(), [])
    const text = whileTracing + (await readFile(capturePath, 'utf8'))
    const stored = tool === bpftrace ? bytesOfWords(text) : text
    assert.ok(stored.includes('ping!'))
    assert.doesNotMatch(stored, /ZZ/)
  })
}
