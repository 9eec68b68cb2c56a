/** `flamegraph` adds load to members that rarely probe. Their own log tells what they received. */
import assert from 'node:assert/strict'
import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import { fileURLToPath } from 'node:url'
import { NO_FAULTS } from '../../harness/capture/target/capture-faults.ts'
import { OUTPUT_FILE } from '../../harness/cluster/processes/member-output.ts'
import { NEVER } from '../../harness/machine/wait.ts'
import { type ProfileOptions, recordProfile } from '../../harness/profiles/record-profile.ts'
import { emptyCharts, untunedHeap, useMocks } from '../support/mocks.ts'
import { networkMissing } from '../support/network-missing.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'

useMocks(emptyCharts, untunedHeap)

const MEMBER = fileURLToPath(new URL('../fixtures/profiled/slow-prober.mjs', import.meta.url))
const PROBES_PER_S = 2

/** The command would grow a cluster of four to eight. Each of these Node.js members has its own inspector, so the tests take fewer. */
const GROWING = { nodes: 2, nodesMax: 3 }

async function capture(mode: string, some: Partial<ProfileOptions>, command = 'MEMBER') {
  await using folder = await temporaryFolder()
  const member = `${process.execPath} ${MEMBER} ${mode} {address} {seed}`
  const { record } = await recordProfile(
    {
      request: { subject: command.replace('MEMBER', member) },
      join: [],
      durationMs: mode === 'crashing' ? 6000 : 1000,
      hasControl: false,
      isOffCpu: false,
      resultsDir: join(folder.path, 'results'),
      tracesDir: join(folder.path, 'traces'),
      signal: NEVER,
      ...some,
    },
    { progress() {}, note() {} },
  )
  const log = readFileSync(join(folder.path, 'traces', record.id, OUTPUT_FILE), 'utf8')
  assert.doesNotMatch(log, /stranger/)
  assert.equal(record.exits?.length, mode === 'crashing' ? 1 : undefined)
  // On a busy machine, sampling lasts seconds longer than the duration. V8 records how long.
  const sampledS = globSync(join(folder.path, 'traces', record.id, '*.cpuprofile')).map((path) => {
    const { startTime, endTime } = JSON.parse(readFileSync(path, 'utf8'))
    return (endTime - startTime) / 1e6
  })
  const copies = log.match(/\bcopy\b/g)?.length ?? 0
  return { ...record, copies, sampledS: Math.max(0, ...sampledS) }
}

describe('members that rarely probe', { skip: await networkMissing() }, () => {
  for (const mode of ['udp', 'tcp']) {
    test(`get replayed pings over ${mode}, which are no probe cycles`, async () => {
      const { profile, target, copies, sampledS, files } = await capture(mode, GROWING)
      assert.ok(profile.replay.pings > 0 && profile.replay.pings <= copies)
      assert.equal(profile.addedMembers, target.cluster.nodes - GROWING.nodes)
      assert.equal(profile.members, target.cluster.nodes - 1)
      assert.equal(files.filter((name) => name.endsWith('.cpuprofile')).length, profile.members)
      assert.ok(profile.probeCycles <= profile.members * PROBES_PER_S * (sampledS + 2))
    })
  }

  for (const mode of ['guarded', 'fragile']) {
    test(`are profiled without a replay if they are ${mode}`, async () => {
      const { profile, target } = await capture(mode, GROWING)
      assert.deepEqual([profile.replay, profile.members], [undefined, target.cluster.nodes])
    })
  }

  test('can exit while they are profiled beside the inspected one', async () => {
    const { outcome, exits, target } = await capture('crashing', { nodes: 2 })
    assert.equal(outcome, 'complete')
    assert.notEqual(exits[0].members[0], target.address)
  })

  for (const [place, world, command, some] of [
    ['behind a wrapper', 'virtual-network', "sh -c 'MEMBER ; exit'", {}],
    ['on a loopback', 'local', 'MEMBER', { faults: { ...NO_FAULTS, network: 'loopback' } }],
  ] as const) {
    test(`get no load with --nodes, but are all profiled ${place}`, async () => {
      const { profile, copies, files, target } = await capture(
        'udp',
        { nodes: 3, ...some },
        command,
      )
      assert.deepEqual([profile.members, profile.addedMembers, copies], [3, undefined, 0])
      assert.equal(files.filter((name) => name.endsWith('.cpuprofile')).length, 3)
      assert.equal(target.cluster.world, world)
    })
  }
})
