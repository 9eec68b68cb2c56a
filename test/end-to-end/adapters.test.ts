/** An unmodified program, run through patterns and through polling. */
import assert from 'node:assert/strict'
import { existsSync } from 'node:fs'
import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import { fileURLToPath } from 'node:url'
import { hostOf } from '../../analysis/readers/packets/address.ts'
import { examineImplementation } from '../../harness/doctor/examine-program.ts'
import { learnPatterns } from '../../harness/doctor/learn-patterns.ts'
import { startingAdapter } from '../../harness/doctor/starting-adapter.ts'
import { run } from '../../harness/library/api.ts'
import { findProgram } from '../../harness/machine/command.ts'
import type { Scenario } from '../../harness/run/scenarios/scenario.ts'
import type { Adapter } from '../../harness/subjects/adapter.ts'
import { openSubject } from '../../harness/subjects/subject.ts'
import { emptyCharts, untunedHeap, useMocks } from '../support/mocks.ts'
import { networkMissing } from '../support/network-missing.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'

useMocks(emptyCharts, untunedHeap)

const skip = await networkMissing()
const SERVER = [
  process.execPath,
  fileURLToPath(new URL('../fixtures/adapters/mesh-server.ts', import.meta.url)),
]
const SECRET = 'correct-horse'
const PATIENCE_MS = 120_000

const ADAPTERS: readonly Adapter[] = [
  {
    name: 'patterns',
    command: ({ host, dataDir, seeds }) => [...SERVER, host, dataDir, ...seeds.map(hostOf)],
    ready: /^INFO started as (?<id>\S+)/,
    patterns: { alive: /^INFO up (?<id>\S+) at (?<host>\S+)$/, dead: /^INFO down (?<id>\S+)$/ },
  },
  {
    name: 'polling',
    command: ({ host, dataDir }) => [...SERVER, host, dataDir],
    join: ({ seeds, get }) => Promise.all(seeds.map((seed) => get(8080, `/join/${hostOf(seed)}`))),
    poll: {
      intervalMs: 50,
      members: async ({ get }) =>
        JSON.parse(await get(8080, '/')).map(([address, id]) => ({ address, id, state: 'alive' })),
    },
  },
]

const scenario: Scenario = {
  summary: 'Restart a member, then replace it.',
  needs: ['processes', 'timeline'],
  options: {
    rounds: {
      unit: 'count',
      summary: 'Ends the run with the scenario.',
      default: 1,
      endsRun: true,
    },
  },
  async run(stage) {
    const [observer, victim] = stage.members
    const isAlive = () =>
      stage.view(observer).some(({ member, status }) => member === victim && status === 'alive')
    for (const isReplaced of [false, true]) {
      const restart = await stage.crash(victim)
      await stage.until(() => !isAlive(), PATIENCE_MS)
      await (isReplaced ? stage.replace(victim) : restart())
      await stage.until(isAlive, PATIENCE_MS)
    }
  },
}

describe('an adapter', { concurrency: true }, () => {
  for (const adapter of ADAPTERS) {
    test(`${adapter.name}: a restart keeps the data folder, and a replacement gets a new one`, {
      skip,
    }, async () => {
      await using out = await temporaryFolder()
      const folders: string[] = []
      const environment = ({ dataDir }) => {
        folders.push(dataDir)
        return { MESH_TOKEN: SECRET }
      }
      const record = await run({
        implementation: { ...adapter, environment, timeoutMs: PATIENCE_MS },
        scenario,
        scenarioOptions: { rounds: 1 },
        nodes: 2,
        warmup: 0,
        bareRtt: false,
        out: out.path,
      })
      const [observer, first, restarted, replacement] = record.timeline.lives
      assert.equal(restarted.identity, first.identity)
      assert.notEqual(replacement.identity, first.identity)
      const seen = record.timeline.reports.filter(
        ({ agent, member }) => agent === observer.member && member === first.member,
      )
      assert.deepEqual(
        seen.map(({ status, identity }) => [status, identity]),
        [
          ...['alive', 'dead', 'alive', 'dead'].map((status) => [status, first.identity]),
          ['alive', replacement.identity],
        ],
      )
      assert.deepEqual(
        record.detection.map(({ detectedBy }) => detectedBy),
        [1, 1],
      )
      assert.equal(record.implementation.name, adapter.name)
      assert.deepEqual(folders.filter(existsSync), [])
      const output = await readFile(join(out.path, 'traces', record.id, 'events.jsonl'), 'utf8')
      assert.match(output, /using \*\*\*/)
      assert.ok(!(output + JSON.stringify(record)).includes(SECRET))
    })
  }

  test('a program with plain logs and no gossip gets a working adapter, and converges with peers', {
    skip: skip || (findProgram('python3') === undefined && 'needs python3'),
  }, async () => {
    await using folder = await temporaryFolder()
    const program = fileURLToPath(new URL('../fixtures/adapters/plain-member.py', import.meta.url))
    const command = `${program} {address} {peers}`
    const trial = {
      ...(await openSubject(command)),
      nodes: 4,
      signal: AbortSignal.timeout(PATIENCE_MS),
    }
    const log = await learnPatterns(trial, { note() {}, line() {} })
    const file = join(folder.path, 'mine.ts')
    await writeFile(file, startingAdapter(command, log?.examples))
    const [findings, record] = await Promise.all([
      examineImplementation(file, AbortSignal.timeout(PATIENCE_MS)),
      run({
        implementation: file,
        scenario: 'crash',
        crashes: 1,
        warmup: '0s',
        bareRtt: false,
        out: folder.path,
      }),
    ])
    // A draft has no leave signal, so a pattern for leaving is not what it lacks.
    assert.match(findings.find(({ name }) => name === 'left')?.advice ?? '', /leave: 'SIGINT'/)
    assert.notEqual(record.convergenceS, null)
    assert.deepEqual(
      record.detection.map(({ detectedBy }) => detectedBy),
      [3],
    )
  })
})
