/** Everything that happens before Valgrind starts, and the profile. */
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { after, test } from 'node:test'
import { PRESETS } from '../../../../agent/protocol/presets.ts'
import { COST_PHASES } from '../../../../analysis/records/cost.ts'
import { countAgent, profileAgent, soakAgent } from '../../../../harness/cost/agent/count-agent.ts'
import { coverAgent } from '../../../../harness/cost/agent/cover-agent.ts'
import { runJob } from '../../../../harness/cost/agent/run-job.ts'
import { temporaryFolder } from '../../../../harness/machine/files/temporary-folder.ts'
import { writeWhole } from '../../../../harness/machine/files/write.ts'
import { type Edit, editedAgent } from '../../../support/edited-agent.ts'

const folder = await temporaryFolder()
after(() => folder[Symbol.asyncDispose]())

const { signal } = new AbortController()
const options = { folder: folder.path, signal }
const build = editedAgent(join(folder.path, 'plain'))
const setup = { build, protocol: PRESETS.default, members: 40, seed: 1 }
const recordJob = { ...setup, kind: 'record', phases: COST_PHASES, cpuSMax: 600 } as const

for (const preset of ['default', 'swim', 'resilient'] as const) {
  test(`with the ${preset} preset, the member alone repeats what it sent among its peers`, async () => {
    const protocol = PRESETS[preset]
    const { result: recording } = await runJob({ ...recordJob, protocol }, options)
    assert.deepEqual(
      recording.map(({ name, work, share }) => [name, work, share]),
      [
        ['join', 40, 1],
        ['idle', 100, 1],
        ['sync', 4, 1],
        ['updates', 60, 1],
        ['suspicion', 32, 1],
        ['turnover', 20, 1],
        ['retained', 1, 1],
      ],
    )
    await writeWhole(folder.path, preset, JSON.stringify(recording))
    const recordingPath = join(folder.path, preset)
    const { result } = await runJob({ ...setup, protocol, kind: 'weigh', recordingPath }, options)
    assert.deepEqual(
      result.map(({ sentBytes }) => sentBytes),
      recording.map(({ sentBytes }) => sentBytes),
    )
    assert.ok(result.every(({ sentBytes, liveBytes }) => sentBytes > 0 && liveBytes > 0))
  })
}

test('a recording that runs out of time ends with a part of a phase', async () => {
  const { result } = await runJob({ ...recordJob, cpuSMax: 0 }, options)
  assert.deepEqual(
    result.map(({ name, share }) => [name, share]),
    [['join', 0.1]],
  )
})

const SHORTCUTS: Readonly<Record<string, Edit>> = {
  'did not learn every peer': {
    file: 'agent/protocol/membership.ts',
    from: 'const member = this.list.add(update)',
    to: "if (update.member.endsWith('7:7946')) return; $&",
  },
  'did not answer every ping': {
    file: 'agent/protocol/answering.ts',
    from: 'const { sequence, context } = ping',
    to: '$&; if (sequence % 10 === 1) return',
  },
  'missed updates': {
    file: 'agent/protocol/membership.ts',
    from: 'member.metadata = update.metadata',
    to: '',
  },
  'missed departures': {
    file: 'agent/protocol/membership.ts',
    from: 'const member = this.list.get(update.member)',
    to: "if (update.status === 'left') return; $&",
  },
}

for (const [message, edit] of Object.entries(SHORTCUTS)) {
  test(`a build that ${message} is not counted`, async () => {
    const edited = editedAgent(join(folder.path, message), edit)
    await assert.rejects(countAgent({ ...setup, build: edited, signal }), {
      name: 'WorkUndone',
      message,
    })
  })
}

test('a soak finds the bytes that each ping leaves behind, and their function', async () => {
  const leaking = editedAgent(join(folder.path, 'leaking'), {
    file: 'agent/protocol/answering.ts',
    from: 'const { sequence, context } = ping',
    // Twenty numbers take 160 B, without their array. Every second ping takes this path.
    to: 'globalThis.kept = [globalThis.kept, ...Array(20).fill(1)].slice(); $&',
  })
  const soakOf = async (tree, isProfiled) =>
    (
      await soakAgent(
        { ...setup, build: tree, members: 6, signal },
        { work: { idle: 500 } },
        isProfiled,
      )
    )[0]
  const [plain, planted] = await Promise.all([soakOf(build, false), soakOf(leaking, true)])
  const [before, after] = [plain, planted].map(({ totals, work }) => totals.leakedBytes / work)
  assert.ok(before < 24 && after > 80 && after < 150, `${before} and ${after}`)
  assert.ok(planted.profile.frames.some(({ name }) => name === 'pinged'))
})

test('coverage tells the lines that ran in a phase, only at start-up, and never', async () => {
  const marked = editedAgent(join(folder.path, 'marked'), {
    file: 'agent/protocol/answering.ts',
    from: 'const { sequence, context } = ping',
    to: "\nif (ping.sequence < 0)\nthrow 'never'\n$&",
  })
  const { atStartUp, inPhases } = await coverAgent({ ...setup, build: marked, signal })
  const lines = readFileSync(join(marked, 'dist/agent/protocol/answering.js'), 'utf8').split('\n')
  const ran = (files, start) =>
    files.some((one) =>
      one.lines
        .get(join(marked, 'agent/protocol/answering.ts'))
        ?.includes(1 + lines.findIndex((line) => line.startsWith(start))),
    )
  const starts = ['if (ping.sequence', "throw 'never'", 'export class']
  assert.deepEqual(
    starts.map((start) => ran(inPhases, start)),
    [true, false, false],
  )
  assert.deepEqual(
    starts.map((start) => ran(atStartUp, start)),
    [false, false, true],
  )
})

test('a build without the expected modules is a failure of the instrument', async () => {
  const counting = countAgent({ ...setup, build: folder.path, signal })
  await assert.rejects(counting, { name: 'UserError', message: /AgentHost/ })
})

test('an abort ends a member that hangs', async () => {
  const edit = { file: 'agent/protocol/swim.ts', from: "this.#phase = 'running'", to: 'for (;;);' }
  const hanging = editedAgent(join(folder.path, 'hanging'), edit)
  const counting = countAgent({ ...setup, build: hanging, signal: AbortSignal.timeout(300) })
  await assert.rejects(counting, { name: 'TimeoutError' })
})

test("a profile names a slow function, and has only the member's frames", async () => {
  const slow = editedAgent(join(folder.path, 'slow'), {
    file: 'agent/protocol/answering.ts',
    from: 'const { sequence, context } = ping',
    to: 'for (const until = performance.now() + 2; performance.now() < until; ); $&',
  })
  const {
    frames,
    threads,
    durationS = 0,
  } = await profileAgent({ ...setup, build: slow, signal }, { phase: 'idle', view: 'cpu' })
  assert.ok(
    frames.some(({ name, file }) => name === 'pinged' && file === 'agent/protocol/answering.js'),
  )
  assert.deepEqual(
    frames.filter(({ file }) => file === 'driver' || file.startsWith('agent/process/')),
    [],
  )
  const weightS = threads.flatMap(({ tree }) => tree.self).reduce((sum, self) => sum + self)
  assert.ok(durationS > 0 && Math.abs(weightS - durationS) < 1e-9)
})
