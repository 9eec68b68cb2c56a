/**
 * Crosses every mode that judges a cluster with every kind of misconduct. The commands are real down to the system calls
 * that start a process, and run on a virtual machine. `test/support/misconduct/modes.ts` has the table.
 */
import assert from 'node:assert/strict'
import { after, describe, test } from 'node:test'
import { openTable } from '../support/misconduct/cell.ts'
import { cellsOf } from '../support/misconduct/mode.ts'
import { MODES } from '../support/misconduct/modes.ts'

const table = await openTable()
after(() => table[Symbol.asyncDispose]())

for (const [name, mode] of Object.entries(MODES)) {
  describe(name, () => {
    for (const [column, expected] of cellsOf(mode)) {
      test(`${name}: ${column}`, async () => {
        const { outcome, misdeeds, stdout, stderr } = await table.run(mode, column)
        const message = `${outcome} instead of ${expected}\n${stdout}${stderr}`
        assert.equal(outcome, expected, message)
        assert.equal(misdeeds > 0, column !== 'healthy', 'whether the misconduct took place')
      })
    }
  })
}
