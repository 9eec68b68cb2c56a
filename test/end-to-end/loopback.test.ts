/** A run in every kind of network, and what a shared loopback keeps apart. The benchmark `network-rows` has the other commands. */
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { C_COMPILER_MISSING } from '../support/c-compiler.ts'
import { cli } from '../support/cli.ts'
import { networkMissing } from '../support/network-missing.ts'
import { compilePortMember, inContainer, NETWORK_ROWS } from '../support/network-rows.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'

const skip = C_COMPILER_MISSING || (await networkMissing())
const QUICK = ['--warmup', '200ms', '--no-bare-rtt', '--no-spans', '--json']
const SHORT = ['-d', '1500ms', ...QUICK]

for (const { name, words, under, loopback } of NETWORK_ROWS) {
  test(`a crash is detected in ${name}, and the record names the network`, { skip }, async () => {
    await using folder = await temporaryFolder()
    compilePortMember(folder.path, 'member')
    const flags = ['--scenario', 'crash', '--crashes', '1', ...QUICK]
    const { stdout, stderr } = await cli(['run', `./member ${words}`, ...flags], {
      cwd: folder.path,
      under,
    })
    const { measuredUnder, world, traffic, detection } = JSON.parse(stdout)
    const hasPackets = loopback !== 'uncaptured'
    assert.equal(stderr.match(/without isolation/g)?.length, under.length ? 1 : undefined, stderr)
    assert.equal(measuredUnder.loopback, loopback)
    assert.equal(world, loopback ? 'local' : 'virtual-network')
    assert.equal(measuredUnder.rttSource === 'events', !hasPackets)
    assert.equal(traffic !== undefined, hasPackets)
    // The member declares a peer dead after 2.5 s of silence.
    assert.ok(detection[0].allDeadS > 2, JSON.stringify(detection))
  })
}

test("two runs on the machine's loopback record only their own members, and leave no socket", {
  skip,
}, async () => {
  await using folder = await temporaryFolder()
  const member = `${compilePortMember(folder.path, 'member')} {port} {seedPorts}`
  const secret = 'words-of-another-program'
  const driver = join(import.meta.dirname, '../support/shared-loopback.ts')
  const [file = '', ...wrapper] = inContainer('net_raw')
  const args = [...wrapper, process.execPath, driver, secret, 'run', member, '--packets', ...SHORT]
  const output = execFileSync(file, args, { cwd: folder.path, encoding: 'utf8' })
  const { results, left } = JSON.parse(output)
  const records = results.map(({ stdout }) => JSON.parse(stdout))
  const members: string[][] = records.map(({ perAgent }) => perAgent.map(({ agent }) => agent))
  assert.equal(new Set(members.flat()).size, 8)
  for (const [index, { id, traffic }] of records.entries()) {
    const own = members[index]?.toSorted()
    assert.deepEqual(traffic.members.map(({ member }) => member).sort(), own)
    const capture = readFileSync(join(folder.path, 'traces', id, 'packets.pcapng'), 'latin1')
    const pingers = [...capture.matchAll(/ping (\d+) /g)].map(([, port]) => `127.0.0.1:${port}`)
    assert.deepEqual([...new Set(pingers)].sort(), own)
  }
  for (const entry of globSync('{results,traces}/**', { cwd: folder.path, withFileTypes: true }))
    if (entry.isFile())
      assert.ok(!readFileSync(join(entry.parentPath, entry.name)).includes(secret), entry.name)
  assert.deepEqual(left, [])
})
