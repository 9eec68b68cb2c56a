/** Fuzz targets for profiler output. Every parsed profile must be writable in each format, and survive a round trip. */

import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { gunzipSync } from 'node:zlib'
import { parseCallgrind } from '../../../analysis/cost/readers/parse-callgrind.ts'
import { parsePerfStat } from '../../../analysis/perf-stat/parse-perf-stat.ts'
import { foldedStacks, parseFolded } from '../../../analysis/profiles/readers/folded.ts'
import { parseGoroutineText } from '../../../analysis/profiles/readers/goroutine-text.ts'
import { parseJsonProfile } from '../../../analysis/profiles/readers/json-profile.ts'
import { parseJvmStacks } from '../../../analysis/profiles/readers/jvm-stacks.ts'
import {
  memoryTreeProfiles,
  parseMemoryTree,
} from '../../../analysis/profiles/readers/memory-tree.ts'
import { parsePerfScript } from '../../../analysis/profiles/readers/perf-script.ts'
import { encodePprof } from '../../../analysis/profiles/readers/pprof.ts'
import { parsePprof } from '../../../analysis/profiles/readers/pprof-reader.ts'
import { parseProfLog } from '../../../analysis/profiles/readers/prof-log.ts'
import { speedscopeJson } from '../../../analysis/profiles/readers/speedscope.ts'
import { perfStatReport } from '../../../analysis/records/perf-stat-report.ts'
import type { Profile } from '../../../analysis/stacks/profile.ts'
import { PERF_STAT_CSV } from '../../support/sample-perf-stat.ts'
import { fileText, type Target, target, withLines } from '../target.ts'

const FOLDED = { title: '', kind: 'on-cpu', counts: 'samples', hasThreads: true } as const

export const perfScript = stacks(withLines(sample('perf-script.txt')), (text) =>
  parsePerfScript(text, { title: '' }),
)
export const folded = stacks(withLines(sample('stacks.folded')), (text) => [
  parseFolded(text, FOLDED),
])
export const cpuProfile = stacks(
  ['main.cpuprofile', 'member.heapprofile', 'devtools-trace.json'].map(sample),
  (text) => parseJsonProfile(text, { title: '', thread: 'main' }) ?? [],
  true,
)
export const goroutines = stacks(withLines(sample('goroutines.txt')), (text) => [
  parseGoroutineText(text, ''),
])
export const memoryTree = stacks(
  [
    ['curB', 'curBk']
      .map(
        (measure) =>
          `n1: 9 ${measure} : all\n n1: 9 0x1A: keep (a.c:7)\n  n0: 5 0x2B: main (in /a)\n`,
      )
      .join(''),
  ],
  (text) => memoryTreeProfiles(parseMemoryTree(text), new Map()),
)
export const profLog = stacks(
  [sample('prof-log.json')],
  (text) => [parseProfLog(text, { title: '', thread: 'main' })],
  true,
)

export const pprof = target({
  samples: ['cpu', 'heap'].map((name) =>
    gunzipSync(readFileSync(new URL(`../../fixtures/samples/${name}.pprof`, import.meta.url))),
  ),
  read: (input) => parsePprof(input, ''),
  holds: (parsed) => canBeWritten(parsed.ok ? parsed.profiles : []),
})
export const jvmStacks = stacks(
  ['[main tid=7];app.Member.main_[0];libc.so.6`sendto;udp_sendmsg_[k] 3\n'],
  (text) => [parseJvmStacks(text, 997, 1)],
)

export const perfStat = target({
  samples: withLines(PERF_STAT_CSV),
  read: (input) => parsePerfStat(input.toString()),
  holds: (read) => void perfStatReport.parse({ ...read, wallS: 1, cycles: null }),
})

function isTooMuch(count: number): boolean {
  return count * 1e6 > Number.MAX_SAFE_INTEGER
}

function sample(file: string): string {
  return fileText(`test/fixtures/samples/${file}`)
}

function stacks(
  samples: readonly string[],
  read: (text: string) => readonly Profile[],
  isJson = false,
): Target {
  return target({
    samples,
    isJson,
    read: (input) => read(input.toString()),
    holds: canBeWritten,
  })
}

function canBeWritten(profiles: readonly Profile[]): void {
  speedscopeJson('', profiles)
  for (const profile of profiles) {
    const { kind, threads } = profile
    for (const { tree } of threads) {
      assert.ok(tree.parents.every((parent, node) => parent < node))
      assert.ok(tree.self.every((weight) => weight >= 0 && Number.isFinite(weight)))
    }
    encodePprof(profile)
    // Larger counts lose floating-point precision, and no real tool produces them.
    if (threads.some(({ tree }) => [...tree.samples, ...tree.self].some(isTooMuch))) continue
    const text = foldedStacks(profile)
    const counts =
      kind === 'off-cpu' ? 'microseconds' : profile.unit === 'bytes' ? 'bytes' : 'samples'
    const back = parseFolded(text, { ...FOLDED, kind, counts })
    assert.deepEqual(back.problems, [])
    assert.equal(foldedStacks(back), text)
  }
}

export const callgrind = target({
  samples: [sample('callgrind.out')],
  read: (input) => parseCallgrind(input.toString()),
  holds: (functions = []) =>
    assert.ok(functions.every(({ instructions }) => !Number.isNaN(instructions))),
})
