import assert from 'node:assert/strict'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { capturedChanges } from '../../../harness/compare/captured-changes.ts'
import { sampleCapture } from '../../support/sample-capture.ts'
import { shownRun } from '../../support/shown-run.ts'
import { temporaryFolder } from '../../support/temporary-folder.ts'

const commitOf = (letter: string, dirty = false) => ({ sha: letter.repeat(40), dirty, ref: null })

test('the newest captures of clean commits are linked, and compared if they used the same tool', async () => {
  await using folder = await temporaryFolder()
  const common = {
    schemaVersion: 1,
    kind: 'syscalls',
    startedAt: '2026-11-23T00:00:00.000Z',
    durationS: 5,
    outcome: 'complete',
    cost: null,
    files: [],
    warnings: [],
    target: { pid: 1, address: null, command: 'x', startedByUs: true },
    environment: shownRun().environment,
    syscalls: sampleCapture().report,
  }
  for (const [id, commit, name, target] of [
    ['1', commitOf('a'), 'strace'],
    ['2', commitOf('a'), 'strace'],
    ['3', commitOf('b'), 'strace'],
    ['4', commitOf('b'), 'bpftrace'],
    ['5', commitOf('b', true), 'strace'],
    ['6', commitOf('b'), 'strace', { startedByUs: false }],
    ['7', commitOf('b'), 'strace', { cluster: { subject: 'serf', nodes: 4 } }],
    ['8', commitOf('d'), 'strace', { cluster: { subject: 'swimbench', nodes: 40 } }],
    ['9', { ...commitOf('b', true), changes: 'first' }, 'strace'],
  ] as const) {
    const record = {
      ...common,
      id,
      commit,
      target: { ...common.target, ...target },
      tool: { name, version: '1', options: [] },
    }
    mkdirSync(join(folder.path, id))
    writeFileSync(join(folder.path, id, 'capture.json'), JSON.stringify(record))
    writeFileSync(join(folder.path, id, 'report.html'), '')
  }
  const places = { resultsDir: folder.path, tracesDir: folder.path, folder: folder.path }
  const between = (base: object, candidate: object) =>
    capturedChanges(
      [{ record: shownRun({ commit: base }) }] as never,
      [{ record: shownRun({ commit: candidate }) }] as never,
      places,
    )
  const { syscalls, captures } = await between(commitOf('a'), commitOf('b'))
  assert.deepEqual(syscalls?.names, { a: '2', b: '3' })
  assert.deepEqual(captures, [
    { path: '2/report.html', label: 'base: syscalls' },
    { path: '4/report.html', label: 'candidate: syscalls' },
  ])
  const none = { syscalls: undefined, captures: [] }
  assert.deepEqual(await between(commitOf('a'), commitOf('b', true)), none)
  assert.deepEqual(await between(commitOf('c'), commitOf('b')), none)
  const withOtherCluster = await between(commitOf('a'), commitOf('d'))
  assert.deepEqual([withOtherCluster.syscalls, withOtherCluster.captures.length], [undefined, 2])
  const edit = (changes: string) => between(commitOf('a'), { ...commitOf('b', true), changes })
  assert.deepEqual((await edit('first')).syscalls?.names, { a: '2', b: '9' })
  assert.deepEqual(await edit('second'), none)
})
