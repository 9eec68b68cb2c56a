/** Each release's commands give the exit code and verdict that they gave in that release. */
import assert from 'node:assert/strict'
import { globSync } from 'node:fs'
import { after, before, describe, test } from 'node:test'
import { getOrInsert } from '../../analysis/records/get-or-insert.ts'
import type { CliResult } from '../support/cli.ts'
import { cliInProcess } from '../support/cli-in-process.ts'
import { emptyCharts, simulationsInThisThread, untunedHeap, useMocks } from '../support/mocks.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'
import { RELEASES, type Release, readSnapshot } from './releases.ts'
import { prepareFolder, type Row, rowOf } from './verdicts.ts'

useMocks(emptyCharts, simulationsInThisThread, untunedHeap)

/** Commands for which a later release gave another result, which wins. CHANGELOG.md lists each kind. */
const SUPERSEDED: Readonly<Partial<Record<Release, readonly string[]>>> = {
  d7fabc1: [
    'trace-syscalls inputs/prose.txt',
    'compare steady steady --seed 1 --fail-on inconclusive',
  ],
  '37d17c4': [
    'explain inputs/single-member.log --fail-on problems',
    'explain inputs/single-member.log --fail-on inconclusive',
  ],
}

/** Wrong results that no later release has recorded, with what is right. CHANGELOG.md lists each kind. */
const CORRECTED: Readonly<Record<string, Partial<Row>>> = {
  // Bare numbers do not say that their fall is a gain.
  'compare old=inputs/base.txt new=inputs/fast.txt --seed 1 --fail-on regression': {
    exit: 1,
    verdict: { verdict: 'inconclusive' },
  },
  // Every run of the candidate crashed, and a gate does not pass without a usable run.
  'compare results/20261228-124420-compare-uuit/block-*-base results/20261228-124420-compare-uuit/block-*-candidate --seed 1 --fail-on regression':
    { exit: 1 },
  // These had a ✗ for another row than the RTT, and passed the gate.
  ...Object.fromEntries(
    ['20261228-123140-compare-wqbq', '20261228-124306-compare-yhdj'].map((id) => [
      `compare results/${id}/block-*-base results/${id}/block-*-candidate --seed 1 --fail-on regression`,
      { exit: 99, verdict: { verdict: 'regression' } },
    ]),
  ),
}

/** A regression fails every gate. */
function corrected(row: Row): Row {
  const isRegression = row.verdict?.verdict === 'regression' && row.command.includes('--fail-on')
  return { ...row, ...(isRegression && row.exit === 0 && { exit: 99 }), ...CORRECTED[row.command] }
}

const tableOf = (release: Release) => readSnapshot<Row[]>(release, 'verdicts')

/** Commands that read none of a release's stored data run once for all releases. */
const SHARED = / (?:\w+=)?inputs\/|^(?:check|simulate|run|bisect|nonsense)\b|\bmissing\b/
const shared = new Map<string, Promise<CliResult>>()

for (const [index, release] of RELEASES.entries()) {
  describe(`the commands of ${release}`, () => {
    let folder: Awaited<ReturnType<typeof temporaryFolder>>
    before(async () => {
      folder = await temporaryFolder()
      prepareFolder(release, folder.path)
    })
    after(() => folder[Symbol.asyncDispose]())

    const own = new Map<string, Promise<CliResult>>()
    const resultOf = (command: string) =>
      getOrInsert(SHARED.test(command) ? shared : own, command, () =>
        cliInProcess([...command.split(' '), '--json'], { cwd: folder.path }),
      )
    const jsonOf = async (command: string) => {
      const { code, stdout, stderr } = await resultOf(command)
      assert.equal(code, 0, stderr)
      return JSON.parse(stdout)
    }

    // Some releases have a capture of another implementation, whose datagrams are not decoded.
    test('decode the datagrams of their raw capture as they did', async () => {
      const [trace = ''] = ['strace', 'bpftrace'].flatMap((tool) =>
        globSync(`traces/*/${tool}.txt`, { cwd: folder.path }),
      )
      const { protocol } = (await jsonOf(`trace-syscalls ${trace}`)).syscalls
      assert.partialDeepStrictEqual(protocol, readSnapshot(release, 'datagrams'))
    })

    for (const released of tableOf(release)) {
      const { command } = released
      test(command, async () => {
        const { code, stdout } = await resultOf(command)
        const current = rowOf(command, code, stdout)
        const expected = SUPERSEDED[release]?.includes(command)
          ? RELEASES.slice(index + 1)
              .flatMap(tableOf)
              .findLast((row) => row.command === command)
          : corrected(released)
        // Further findings and fields are additions.
        assert.partialDeepStrictEqual(current, expected ?? assert.fail('no later release has it'))
      })
    }
  })
}
