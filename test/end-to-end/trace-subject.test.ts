/** The tracing commands start a cluster of the subject that they are given. */
import assert from 'node:assert/strict'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { test } from 'node:test'
import { fileURLToPath } from 'node:url'
import type { CaptureRecord } from '../../analysis/records/capture-record.ts'
import { readProcess } from '../../harness/machine/process-info.ts'
import { cli } from '../support/cli.ts'
import { networkMissing } from '../support/network-missing.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'
import { toolMissing } from '../support/tool-missing.ts'

const MEMBER = fileURLToPath(new URL('../support/pinging-member.ts', import.meta.url))
const skip = (await networkMissing()) || (await toolMissing('strace'))

test('planted calls are counted per probe cycle, behind a wrapper script', { skip }, async () => {
  await using folder = await temporaryFolder()
  const wrapper = join(folder.path, 'start.sh')
  await writeFile(wrapper, `#!/bin/sh\n"${process.execPath}" "${MEMBER}" "$@"\nexit $?\n`, {
    mode: 0o755,
  })
  const { code, stdout, stderr } = await cli([
    ...['trace-syscalls', `${wrapper} {address} {probeIntervalMs} events {seeds}`],
    ...['--tool', 'strace', '--nodes', '2', '--duration', '2s', '--no-control'],
    ...['--json', '--out', folder.path],
  ])
  assert.equal(code, 0, stderr)
  const record = JSON.parse(stdout) as CaptureRecord
  assert.ok(record.kind === 'syscalls')
  const { target, syscalls } = record
  assert.deepEqual(target.cluster, {
    nodes: 2,
    probeIntervalMs: 100,
    subject: 'start.sh',
    settings: { probeIntervalMs: 100 },
    world: 'virtual-network',
  })
  assert.match(target.command, /node /)
  assert.equal(readProcess(target.pid), undefined)
  assert.equal(syscalls.probeCycles?.source, 'events')
  const cycles = syscalls.probeCycles.count ?? 0
  const planted = syscalls.bySyscall.find(({ name }) => name === 'getppid')
  assert.equal(planted?.callsPerCycle, (planted?.calls ?? 0) / cycles)
  // The cycle at either end of the trace may be cut.
  assert.ok(Math.abs(planted.calls - 3 * cycles) <= 6, `${planted.calls} calls, ${cycles} cycles`)
})
