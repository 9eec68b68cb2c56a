/** Untrusted text in folder names, file names, records and logs cannot control the terminal. */
import assert from 'node:assert/strict'
import { mkdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { runCommand } from '../../../../harness/machine/command.ts'
import { cliInProcess } from '../../../support/cli-in-process.ts'
import { hostileRecord } from '../../../support/hostile-record.ts'
import { emptyCharts, useMocks } from '../../../support/mocks.ts'
import { SWIM_RS_LOG } from '../../../support/stored-run.ts'
import { temporaryFolder } from '../../../support/temporary-folder.ts'

useMocks(emptyCharts)

/** Clears the screen, in the 7-bit and the 8-bit form, and reverses the writing direction. */
const EVIL = 'evil\u001b[2J\u009b31m\u202e'
const CONTROLS = /(?!\n)[\p{Cc}\u202a-\u202e\u2066-\u2069]/u

describe('untrusted input reaches the terminal as plain text', () => {
  let folder: Awaited<ReturnType<typeof temporaryFolder>>

  before(async () => {
    folder = await temporaryFolder()
    const results = join(folder.path, 'results')
    const hostile = { ...hostileRecord(), id: 'hostile' }
    await mkdir(join(results, 'hostile'), { recursive: true })
    await writeFile(join(results, 'hostile', 'record.json'), JSON.stringify(hostile))
    // The history leaves out runs in which a member exited.
    const perAgent = hostile.perAgent.map((agent) => ({ ...agent, outcome: 'stopped' }))
    const usable = { ...hostile, id: 'usable', perAgent, exits: undefined }
    await mkdir(join(results, 'usable'))
    await writeFile(join(results, 'usable', 'record.json'), JSON.stringify(usable))
    await mkdir(join(results, EVIL))
    await writeFile(join(results, EVIL, 'record.json'), `{"${EVIL}":`)
    await mkdir(join(results, 'pipe'))
    await runCommand('mkfifo', [join(results, 'pipe', 'record.json')])
    await writeFile(join(folder.path, `${EVIL}.log`), `${SWIM_RS_LOG}${EVIL}\n`)
    await writeFile(join(folder.path, `${EVIL}.txt`), EVIL)
    for (const name of ['a.txt', 'b.txt']) await writeFile(join(folder.path, name), '1\n2\n3\n')
  })
  after(() => folder[Symbol.asyncDispose]())

  const calls: Readonly<Record<string, readonly string[]>> = {
    'the list of runs, with a record that is broken and one that is a pipe': ['report'],
    'the same as JSON': ['report', '--json'],
    'a hostile record': ['report', 'hostile', '--full'],
    'a broken record': ['report', EVIL],
    'a log with a hostile name': ['report', `${EVIL}.log`],
    'a log that is none': ['report', `${EVIL}.txt`],
    'a comparison of hostile samples': ['compare', `${EVIL}=a.txt`, 'b=b.txt'],
    'the same as Markdown': ['compare', `${EVIL}=a.txt`, 'b=b.txt', '--markdown', '-'],
    'a history with a hostile run': ['history'],
    'a flag that there is not': ['run', `--${EVIL}`],
  }
  for (const [what, args] of Object.entries(calls)) {
    test(what, async () => {
      const { stdout, stderr } = await cliInProcess(args, { cwd: folder.path })
      for (const said of [stdout, stderr]) {
        assert.doesNotMatch(said, CONTROLS, JSON.stringify(said.slice(0, 2000)))
      }
      assert.match(stdout + stderr, /\\u00[19]b/, 'nothing hostile was said at all')
    })
  }
})
