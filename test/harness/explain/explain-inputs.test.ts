import assert from 'node:assert/strict'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { test } from 'node:test'
import { explainInputs } from '../../../harness/explain/explain-inputs.ts'
import { temporaryFolder } from '../../support/temporary-folder.ts'

test('a log without gossip names the server that does not answer it', async () => {
  await using folder = await temporaryFolder()
  const path = join(folder.path, 'nomad.log')
  const lines = [
    'nomad.stats_fetcher: error getting server health: server=fir.global error="rpc error: EOF"',
    'nomad.raft: failed to contact: server-id=00000000-0000-4000-8000-000000000013 time=600ms',
  ]
  await writeFile(path, lines.map((line) => `2025-03-03T08:00:01.300Z [WARN]  ${line}\n`).join(''))
  await assert.rejects(explainInputs([path]), /calls to fir\.global fail/)
})
