import assert from 'node:assert/strict'
import { mkdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { test } from 'node:test'
import { pageIn, recordedFiles } from '../../../harness/store/recorded-files.ts'
import { temporaryFolder } from '../../support/temporary-folder.ts'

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

test('spans are listed with the command that sends them, unless there are none', async () => {
  await using folder = await temporaryFolder()
  const out = join(folder.path, 'my runs')
  const [results, traces] = [join(out, 'results/one'), join(out, 'traces/one')]
  await mkdir(traces, { recursive: true })
  const spans = () => recordedFiles({ results, traces }).find(({ label }) => label === 'spans')
  await writeFile(join(traces, 'spans.jsonl'), '')
  assert.equal(spans(), undefined)
  await writeFile(join(traces, 'spans.jsonl'), '{}\n')
  assert.equal(
    spans()?.viewer?.command,
    `swimbench report one --otlp http://127.0.0.1:4318 --out '${out}'`,
  )
})
