/** Each release's commands give the exit code and verdict that they gave in that release. */
import assert from 'node:assert/strict'
import { after, before, describe, test } from 'node:test'
import { cliInProcess } from '../support/cli-in-process.ts'
import { emptyCharts, simulationsInThisThread, untunedHeap, useMocks } from '../support/mocks.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'
import { RELEASES, type Release, readSnapshot } from './releases.ts'
import { prepareFolder, type Row, rowOf } from './verdicts.ts'

useMocks(emptyCharts, simulationsInThisThread, untunedHeap)

/** Commands for which a later release gave another result, which wins. CHANGELOG.md lists each kind. */
const SUPERSEDED: Readonly<Partial<Record<Release, readonly string[]>>> = {
  d7fabc1: [
    'analyze-trace inputs/prose.txt',
    'compare steady steady --seed 1 --fail-on inconclusive',
  ],
  '37d17c4': [
    'explain inputs/single-member.log --fail-on problems',
    'explain inputs/single-member.log --fail-on inconclusive',
  ],
}

/** Wrong results that no later release has recorded, with what is right. CHANGELOG.md lists each kind. */
const CORRECTED: Readonly<Record<string, Partial<Row>>> = {
  // Every run of the candidate crashed, and a gate does not pass without a usable run.
  'compare results/20261228-124420-compare-uuit/block-*-base results/20261228-124420-compare-uuit/block-*-candidate --seed 1 --fail-on regression':
    { exit: 1 },
}

const tableOf = (release: Release) => readSnapshot<Row[]>(release, 'verdicts')

/** Commands that read only the shared inputs run once for all releases. */
const shared = new Map<string, Row>()

for (const [index, release] of RELEASES.entries()) {
  describe(`the verdicts of ${release}`, () => {
    let folder: Awaited<ReturnType<typeof temporaryFolder>>
    before(async () => {
      folder = await temporaryFolder()
      prepareFolder(release, folder.path)
    })
    after(() => folder[Symbol.asyncDispose]())

    for (const released of tableOf(release)) {
      const { command } = released
      test(command, async () => {
        let current = shared.get(command)
        if (current === undefined) {
          const args = [...command.split(' '), '--json']
          const { code, stdout } = await cliInProcess(args, { cwd: folder.path })
          current = rowOf(command, code, stdout)
          if (/ (?:\w+=)?inputs\/|^(?:check --)?simulate /.test(command))
            shared.set(command, current)
        }
        const expected = SUPERSEDED[release]?.includes(command)
          ? RELEASES.slice(index + 1)
              .flatMap(tableOf)
              .findLast((row) => row.command === command)
          : { ...released, ...CORRECTED[command] }
        // Further findings and fields are additions.
        assert.partialDeepStrictEqual(current, expected ?? assert.fail('no later release has it'))
      })
    }
  })
}
