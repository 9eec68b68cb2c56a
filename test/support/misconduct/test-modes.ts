/** Declares a test for each cell of some rows of the table of misconduct. */
import assert from 'node:assert/strict'
import { after, describe, test } from 'node:test'
import { untracked } from '../../runner/test-tracking.ts'
import { openTable } from './cell.ts'
import { cellsOf } from './mode.ts'
import { TABLE } from './table.ts'

/** These rows take about half of the time. They have a file of their own, so that the table can use two cores. */
export const isComparison = (name: string): boolean => name.startsWith('compare')

export async function testModes(isChosen: (name: string) => boolean): Promise<void> {
  const table = await openTable()
  after(() => table[Symbol.asyncDispose]())

  for (const [name, mode] of Object.entries(TABLE).filter(([name]) => isChosen(name))) {
    describe(name, () => {
      for (const [column, expected] of cellsOf(mode)) {
        test(`${name}: ${column}`, async () => {
          const { outcome, misdeeds, stdout, stderr } = await untracked(() =>
            table.run(mode, column),
          )
          const message = `${outcome} instead of ${expected}\n${stdout}${stderr}`
          assert.equal(outcome, expected, message)
          assert.equal(misdeeds > 0, column !== 'healthy', 'whether the misconduct took place')
        })
      }
    })
  }
}
