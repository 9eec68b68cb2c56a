import assert from 'node:assert/strict'
import { mkdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { test } from 'node:test'
import { pageIn, recordedFiles } from '../../../../harness/cli/terminal/recorded-files.ts'
import { temporaryFolder } from '../../../support/temporary-folder.ts'

test('only existing files are listed, and the first page is the one to open', async () => {
  await using folder = await temporaryFolder()
  const [results, traces] = [join(folder.path, 'results'), join(folder.path, 'traces')]
  await mkdir(results)
  await mkdir(traces)
  await writeFile(join(results, 'capture.json'), '{}')
  const before = recordedFiles({ results, traces }, 'agent.clinic-doctor.html')
  assert.deepEqual(before, [
    { label: 'record', path: join(results, 'capture.json') },
    { label: 'captures', path: traces },
  ])
  assert.throws(() => pageIn(before, 'an-id'), /an-id has no page to open/)

  const page = join(traces, 'agent.clinic-doctor.html')
  await writeFile(page, '')
  const after = recordedFiles({ results, traces }, 'agent.clinic-doctor.html')
  assert.deepEqual(after[0], { label: 'page', path: page })
  assert.equal(pageIn(after, 'an-id'), page)
})
