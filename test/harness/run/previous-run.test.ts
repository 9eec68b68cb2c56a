import assert from 'node:assert/strict'
import { join } from 'node:path'
import { test } from 'node:test'
import type { RunRecord } from '../../../analysis/records/run-record.ts'
import { previousRun } from '../../../harness/run/previous-run.ts'
import { writeRecord } from '../../../harness/store/write-run.ts'
import { sampleRun } from '../../support/sample-run.ts'
import { temporaryFolder } from '../../support/temporary-folder.ts'

test('the previous run is the latest valid one before it that differs at most in its code and length', async () => {
  await using folder = await temporaryFolder()
  const { record: sample } = sampleRun({ agents: 2, durationS: 10 })
  const { config, implementation, environment } = sample
  const variants: Record<string, Partial<RunRecord>> = {
    first: {},
    longer: { config: { ...config, requestedDurationS: 99 } },
    larger: { config: { ...config, nodes: 9 } },
    serf: { implementation: { ...implementation, name: 'serf' } },
    elsewhere: { environment: { ...environment, host: 'other' } },
    invalid: { convergenceS: null },
    last: {},
  }
  const records = Object.entries(variants).map(([name, variant], at) => {
    return {
      ...sample,
      ...variant,
      id: `${at}-${name}`,
      startedAt: new Date(1000 * at).toISOString(),
    }
  })
  for (const record of records) await writeRecord(join(folder.path, record.id), record)
  const found = await Promise.all(records.map((record) => previousRun(record, folder.path)))
  assert.deepEqual(
    found.map((record) => record?.id),
    [undefined, '0-first', undefined, undefined, undefined, '1-longer', '1-longer'],
  )
})
