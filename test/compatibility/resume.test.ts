/** A measurement resumes although the release that started it derived another name from its command. */
import assert from 'node:assert/strict'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { compareSides } from '../../analysis/index.ts'
import { pinConditions } from '../../harness/measurements/experiment/storage.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'

const COMMAND = 'python3 ./member.py {address} {seeds}'

/** Pins a check under the name `python3`, in the form of a release, and then again under the name `member.py`. */
async function resumeCheck(stored: object, command: string, hash: string): Promise<void> {
  await using folder = await temporaryFolder()
  const pin = (subject: string, args: string[], file: string) =>
    pinConditions(
      folder.path,
      { programs: { [subject]: { 'member.py': file } }, settings: { subject } },
      { observer: { note() {} }, owner: { invocation: { args, input: {} }, async lock() {} } },
    )
  await pin('python3', [COMMAND], 'a1')
  const path = join(folder.path, 'experiment.json')
  writeFileSync(path, JSON.stringify({ ...JSON.parse(readFileSync(path, 'utf8')), ...stored }))
  await pin('member.py', [command], hash)
  await pin('member.py', [command], hash)
  assert.deepEqual(JSON.parse(readFileSync(path, 'utf8')).programs, {
    python3: { 'member.py': 'a1' },
  })
}

for (const [release, stored] of [
  ['0.4.0', { args: undefined, request: { subject: COMMAND } }],
  ['0.5.0', {}],
] as const) {
  test(`a check of ${release} resumes under another name, unless its command or script changed`, async () => {
    await resumeCheck(stored, COMMAND, 'a1')
    await assert.rejects(resumeCheck(stored, COMMAND, 'b2'), /has changed \(member\.py\)/)
    await assert.rejects(resumeCheck(stored, `${COMMAND} --fast`, 'a1'), /subject: "python3"/)
  })
}

test('the runs of a resumed comparison may have the names of two releases', () => {
  const side = (label: string) => ({
    label,
    runs: ['env', 'env', 'member', 'member', 'member', 'member'].map((implementation, block) => ({
      id: `${label}${block}`,
      block,
      values: { 'rtt.p50': 1 + block / 1000 },
      circumstances: { implementation },
      startedAt: null,
      bareRttP50S: null,
    })),
  })
  const warns = (design: 'interleaved' | 'recorded') =>
    compareSides(side('old'), side('new'), {
      margin: 0.05,
      primary: ['rtt.p50'],
      normalizeBy: 'none',
      design,
      seed: 1,
    }).warnings.some(({ code }) => code === 'different-implementation')
  assert.deepEqual([warns('interleaved'), warns('recorded')], [false, true])
})
