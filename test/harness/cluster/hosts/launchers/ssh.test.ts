import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { quoted } from '../../../../../harness/cluster/hosts/launchers/ssh.ts'

test('quoting keeps every argument unchanged in the remote shell', async () => {
  const words = fc.array(
    fc.string({ unit: 'binary' }).filter((word) => !word.includes('\0')),
    {
      minLength: 1,
    },
  )
  await fc.assert(
    fc.property(words, (all) => {
      const command = `printf '%s\\0' ${all.map(quoted).join(' ')}`
      const read = execFileSync('sh', ['-c', command], { encoding: 'utf8' })
      assert.equal(read, all.map((word) => `${word.toWellFormed()}\0`).join(''))
    }),
    { numRuns: 50 },
  )
})
