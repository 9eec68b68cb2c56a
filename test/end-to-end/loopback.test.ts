/** The accuracy of RTTs in every kind of network, and what a shared loopback keeps apart. It runs alone, because it is timed. */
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
const SHORT = ['-d', '1500ms', '--warmup', '200ms', '--no-bare-rtt', '--no-spans', '--json']
const DELAY_US = 400

test('a planted delay is measured within 15 % in every kind of network', {
  skip,
}, async (context) => {
  await using folder = await temporaryFolder()
  compilePortMember(folder.path, 'prompt')
  compilePortMember(folder.path, 'delayed', `DELAY_US=${DELAY_US}`)
  for (const { name, words, under } of NETWORK_ROWS) {
    const medianUs = async (program: string): Promise<number> => {
      const options = { cwd: folder.path, under }
      const { stdout, stderr } = await cli(['run', `./${program} ${words}`, ...SHORT], options)
      return 1e6 * (JSON.parse(stdout).rtt?.p50 ?? assert.fail(stdout + stderr))
    }
    const [promptUs, delayedUs] = await Promise.all([medianUs('prompt'), medianUs('delayed')])
    const addedUs = delayedUs - promptUs
    context.diagnostic(`${name}: ${addedUs.toFixed(0)} µs`)
    assert.ok(Math.abs(addedUs - DELAY_US) <= 0.15 * DELAY_US, `${name}: ${addedUs} µs`)
  }
})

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
