/** Profiles in the less common forms that other tools write. */
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import { viewOf } from '../../../analysis/profiles/metrics/report-profiles.ts'
import { foldedStacks } from '../../../analysis/profiles/readers/folded.ts'
import { drawProfileFile } from '../../../harness/profiles/draw-profile-file.ts'
import { readProfileFile } from '../../../harness/profiles/profile-file.ts'
import { temporaryFolder } from '../../support/temporary-folder.ts'

const saved = (name) => readFileSync(new URL(`../../fixtures/saved/${name}`, import.meta.url))

async function withFile(content, use) {
  await using folder = await temporaryFolder()
  const path = join(folder.path, 'profile')
  await writeFile(path, content)
  return await use(path, folder.path)
}

async function read(content) {
  const [profile] = await withFile(content, readProfileFile)
  const view = viewOf(profile)
  const shares = view.functions
    .filter(({ self }) => self > 0)
    .map(({ name, self }) => [name, Number((100 * self).toFixed(2))])
  return { ...view, profile, shares: Object.fromEntries(shares) }
}

describe('the idle task', () => {
  const sample = (task, object, ...frames) =>
    `${task} [001] 500.000000:   10000000 cpu-clock: \n${frames.map((name) => `\t1000 ${name}+0x1 (${object})\n`).join('')}\n`
  const kernel = (...frames) => sample('swapper     0', '[kernel.kallsyms]', ...frames)
  const member = (name) => sample('member   410', '/bin/member', name, 'main')
  const IDLE = kernel('native_safe_halt', 'default_idle', 'do_idle')
  const PROFILE = IDLE.repeat(70) + member('merge_state').repeat(20) + member('ping').repeat(10)

  test('is not busy time, also when read back from our folded stacks', async () => {
    const first = await read(PROFILE)
    for (const { samples, busySamples, shares } of [first, await read(foldedStacks(first.profile))])
      assert.deepEqual([samples, busySamples, shares.merge_state], [100, 30, 66.67])
  })

  test('is recognized whichever file had the symbols of the kernel', async () => {
    const idle = sample('swapper     0', '/proc/kcore', 'intel_idle').replace(
      '1000 ',
      'ffffffff81001000 ',
    )
    assert.deepEqual((await read(idle + member('ping'))).shares, { ping: 100 })
  })

  test('is busy while it handles an interrupt', async () => {
    const { shares } = await read(IDLE + kernel('udp_rcv', '__do_softirq', 'do_idle'))
    assert.deepEqual(shares, { udp_rcv: 100 })
  })

  test('is not a process outside the container, which has the same id', async () => {
    const { shares } = await read(IDLE + sample('other     0', '/bin/other', 'work'))
    assert.deepEqual(shares, { work: 100 })
  })

  test('is recognized in the folded stacks of other tools', async () => {
    for (const stack of [
      'swapper;intel_idle',
      'swapper/3;halt_[k]',
      'swapper-?/0;halt',
      '[swapper];halt',
      'cpu_startup_entry;do_idle',
    ]) {
      const { shares } = await read(`${stack} 90\nswapper;__do_softirq 5\nmember;do_idle 15\n`)
      assert.deepEqual(shares, { do_idle: 75, __do_softirq: 25 })
    }
  })

  test('leaves the same result in a paste from a web page', async () => {
    const spaces = PROFILE.replaceAll('\t', '    ').replaceAll(' ', '\u00a0')
    for (const text of [spaces, PROFILE.replaceAll('\n', '\n\n'), PROFILE.replace(/^/gm, '> ')]) {
      const { busySamples, shares, problems } = await read(text)
      assert.deepEqual([busySamples, shares.merge_state, problems], [30, 66.67, []])
    }
  })
})

describe('folded stacks', () => {
  const changesIn = async (content) => {
    const { diff } = await withFile(content, drawProfileFile)
    return diff.functions
      .filter(({ self }) => self.before > 0)
      .map(({ frame, self }) => [frame.name, self])
  }

  test('with two counts are drawn as a comparison', async () => {
    assert.deepEqual(Object.fromEntries(await changesIn(saved('two-counts.folded'))), {
      merge_state: { before: 0.4, after: 0.8, isBeyondChance: true },
      send_ping: { before: 0.6, after: 0.2, isBeyondChance: true },
    })
  })

  test('with two fractional weights, or a zero, are compared without a test', async () => {
    assert.deepEqual(Object.fromEntries(await changesIn('main;a 0.5 0\nmain;b 0.5 2.5\n')), {
      a: { before: 0.5, after: 0, isBeyondChance: undefined },
      b: { before: 0.5, after: 1, isBeyondChance: undefined },
    })
  })

  test('with two counts are refused as one side of a comparison', async () => {
    await assert.rejects(read(saved('two-counts.folded')), /two counts per stack/)
  })

  test('keep a number that belongs to a name', async () => {
    assert.deepEqual((await read('main;worker 1 30\nmain;b 10\n')).shares, {
      'worker 1': 75,
      b: 25,
    })
    const lines = 't;main line 3;a line 7 30\nt;main line 4;b line 9 10\n'
    assert.deepEqual((await read(lines)).shares, { 'a line 7': 75, 'b line 9': 25 })
  })

  test('may have fractional weights of any size', async () => {
    const { shares, counts } = await read(saved('fractions.folded'))
    assert.deepEqual(shares, { merge_state: 75.05, send_ping: 14.95, log_event: 10 })
    assert.equal(counts, 'records')
    const small = await read('main;a 7.5e-04\nmain;b .00025\n')
    assert.deepEqual([small.shares, small.unit], [{ a: 75, b: 25 }, 'unknown'])
  })
})

describe('a .cpuprofile with a tree of nodes', () => {
  const TREE = JSON.parse(saved('tree.cpuprofile'))
  const { head, samples, startTime, endTime } = TREE
  const without = (key) => ({
    ...head,
    children: head.children.map((node) => ({ ...node, [key]: undefined })),
  })

  for (const [name, profile] of Object.entries({
    'as Chrome saved it': TREE,
    'in the response of the inspector': { result: { profile: TREE } },
    'with its end cut to whole seconds': { ...TREE, endTime: 11 },
    'without timestamps': { head, samples, startTime, endTime },
    'without hit counts': { head: without('hitCount'), samples, startTime, endTime },
    'without ids': { head: without('id'), startTime, endTime },
    'with times in microseconds': { head, startTime: 1e7, endTime: 1.004e7 },
  })) {
    test(`is read ${name}`, async () => {
      const { samples, busy, shares, functions, problems } = await read(JSON.stringify(profile))
      assert.deepEqual([samples, shares, problems], [40, { checksum: 75, ping: 25 }, []])
      assert.deepEqual([busy.toFixed(6), functions[1].line], ['0.040000', 11])
    })
  }

  test('is called invalid JSON if it is truncated', async () => {
    await assert.rejects(read(JSON.stringify(TREE).slice(0, -9)), /not valid JSON/)
  })

  test('is not mistaken for a heap profile', async () => {
    const heap = { head: { ...head, selfSize: 0 }, samples: [{ size: 8, nodeId: 2 }] }
    await assert.rejects(read(JSON.stringify(heap)), /no readable stack samples/)
  })
})
