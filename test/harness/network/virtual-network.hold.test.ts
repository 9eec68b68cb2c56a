import assert from 'node:assert/strict'
import { test } from 'node:test'
import { runCommand, startCommand } from '../../../harness/machine/command.ts'
import { VirtualNetwork } from '../../../harness/network/virtual-network.ts'
import { networkMissing } from '../../support/network-missing.ts'
import { twoWires } from '../../support/two-wires.ts'

const skip = await networkMissing()

const PRINT = `require('dgram').createSocket('udp4')
  .on('message', (text) => console.log(String(text)))
  .bind(9000, () => console.log('ready'))`
const SEND = `const [address, ...texts] = process.argv.slice(1)
  const udp = require('dgram').createSocket('udp4')
  const next = () => (texts.length ? udp.send(texts.shift(), 9000, address, next) : udp.close())
  next()`
const HEADER_BYTES = 28

/** `x` is too small for the fault to select it. Its arrival shows that the switch has seen the others. */
const EXPECTED = { hold: 'x first second', replay: 'first second x first second' }

for (const [where, wires] of [
  ['one switch', undefined],
  ['two switches', twoWires],
] as const) {
  test(`holds and replays packets in order, and counts each once: ${where}`, {
    skip,
    timeout: 60_000,
  }, async () => {
    await using network = await VirtualNetwork.open({ seed: 1 }, wires)
    const [sender, receiver] = [await network.addHost(), await network.addHost()]
    const print = receiver.enter(process.execPath, ['-e', PRINT])
    const send = sender.enter(process.execPath, [
      '-e',
      SEND,
      receiver.address,
      'first',
      'second',
      'x',
    ])
    await using printer = await startCommand(print.file, print.args, { bound: true })
    const lines = printer.lines()
    await lines.next()
    for (const [kind, expected] of Object.entries(EXPECTED)) {
      const fault = await network.disturb({ largerThanBytes: HEADER_BYTES + 1, [kind]: true })
      await runCommand(send.file, send.args, { bound: true })
      for (const text of expected.split(' ')) {
        assert.equal((await lines.next()).value, text)
        if (text === 'x') await fault.end()
      }
      assert.deepEqual(await fault.counts(), { cut: 0, lost: 0, held: 2, damaged: 0 })
    }
    const nothing = { packets: 0, bytes: 0 }
    const udp = { packets: 6, bytes: 6 * HEADER_BYTES + 2 * 'firstsecondx'.length }
    assert.deepEqual(await network.traffic(), [
      { member: sender.address, udp, tcp: nothing },
      { member: receiver.address, udp: nothing, tcp: nothing },
    ])
  })
}
