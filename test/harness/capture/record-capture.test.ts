/** A capture that fails before it starts leaves no files behind, whichever tool it uses. */
import assert from 'node:assert/strict'
import { chmod, mkdir, readdir, writeFile } from 'node:fs/promises'
import { syncBuiltinESMExports } from 'node:module'
import os from 'node:os'
import { delimiter, join } from 'node:path'
import { describe, type TestContext, test } from 'node:test'
import type { CaptureRecord } from '../../../analysis/records/capture-record.ts'
import type { Finding } from '../../../analysis/records/findings/finding.ts'
import type { CaptureObserver } from '../../../harness/capture/capture-progress.ts'
import { type CaptureOptions, recordCapture } from '../../../harness/capture/record-capture.ts'
import { openTarget } from '../../../harness/capture/target/target.ts'
import { recordClinic } from '../../../harness/clinic/record-clinic.ts'
import { INTERRUPTED_EXIT_CODE, UserError } from '../../../harness/machine/errors.ts'
import { recordPerfStat } from '../../../harness/perf-stat/record-perf-stat.ts'
import { recordProfile } from '../../../harness/profiles/record-profile.ts'
import { recordTrace } from '../../../harness/syscalls/record-trace.ts'
import { untunedAgents, useMocks } from '../../support/mocks.ts'
import { sampleProfile } from '../../support/sample-profile.ts'
import { holdSocket } from '../../support/socket-holder.ts'
import { temporaryFolder } from '../../support/temporary-folder.ts'

useMocks(untunedAgents)

type Wanted = CaptureOptions & { readonly request: { readonly pid?: number } }

const CLUSTER = {
  join: [],
  nodes: 2,
  probeIntervalMs: undefined,
}
const RECORDERS: Readonly<
  Record<string, (wanted: Wanted, observer: CaptureObserver) => Promise<unknown>>
> = {
  'trace-syscalls': (wanted, observer) => {
    const filter = { calls: undefined, filterText: 'all' }
    return recordTrace(
      {
        ...wanted,
        ...filter,
        join: [],
        nodes: 1,
        probeIntervalMs: undefined,
        tool: 'strace',
        hasControl: false,
      },
      observer,
    )
  },
  'perf-stat': (wanted, observer) =>
    recordPerfStat(
      { ...wanted, join: [], nodes: 1, probeIntervalMs: undefined, hasControl: false },
      observer,
    ),
  flamegraph: (wanted, observer) => {
    const profiler = { backend: 'perf', frequencyHz: undefined, isOffCpu: false } as const
    return recordProfile({ ...wanted, ...CLUSTER, ...profiler, hasControl: false }, observer)
  },
  clinic: (wanted, observer) => recordClinic({ ...wanted, ...CLUSTER, tool: 'doctor' }, observer),
}
/** A tool that creates its output file and then fails. */
const REFUSING = `
while [ $# -gt 0 ]; do [ "$1" = -o ] && echo "# begun" > "$2"; shift; done
echo "not permitted" >&2; exit 1`
const silent = { progress() {}, note() {} }

/** A process to inspect, and the folders for its capture. */
async function wantedIn(t: TestContext): Promise<Wanted & { readonly folder: string }> {
  const folder = await temporaryFolder()
  t.after(() => folder[Symbol.asyncDispose]())
  return {
    folder: folder.path,
    request: { pid: (await holdSocket(t)).pid },
    durationMs: 60_000,
    resultsDir: join(folder.path, 'results'),
    tracesDir: join(folder.path, 'traces'),
    signal: new AbortController().signal,
  }
}

async function left({ resultsDir, tracesDir }: CaptureOptions): Promise<string[]> {
  const names = [resultsDir, tracesDir].map((path) => readdir(path).catch(() => []))
  return (await Promise.all(names)).flat()
}

/** Puts a mock strace and perf first on the PATH. They print their version, and otherwise run `script`. */
async function replaceTools(t: TestContext, folder: string, script: string): Promise<void> {
  const programs = join(folder, 'programs')
  await mkdir(programs)
  for (const name of ['strace', 'perf']) {
    const path = join(programs, name)
    const text = `#!/bin/sh\n[ "$1" = --version ] && echo "${name} version 6.1" && exit\n${script}\n`
    await writeFile(path, text)
    await chmod(path, 0o755)
  }
  const before = process.env['PATH']
  process.env['PATH'] = [programs, before].join(delimiter)
  t.after(() => {
    process.env['PATH'] = before
  })
}

for (const [name, record] of Object.entries(RECORDERS)) {
  describe(`${name} leaves nothing behind`, () => {
    test("when the machine's details cannot be read", async (t) => {
      const wanted = await wantedIn(t)
      await replaceTools(t, wanted.folder, 'exit 0')
      t.mock.method(os, 'hostname', () => {
        throw new Error('this machine has no name')
      })
      syncBuiltinESMExports()
      t.after(() => {
        t.mock.restoreAll()
        syncBuiltinESMExports()
      })
      await assert.rejects(record(wanted, silent), /this machine has no name/)
      assert.deepEqual(await left(wanted), [])
    })

    test('when the tool refuses', async (t) => {
      const wanted = await wantedIn(t)
      await replaceTools(t, wanted.folder, REFUSING)
      await assert.rejects(record(wanted, silent), UserError)
      assert.deepEqual(await left(wanted), [])
    })

    test('when it is interrupted before the tool attaches', async (t) => {
      const wanted = await wantedIn(t)
      await replaceTools(t, wanted.folder, 'exec sleep 60')
      const interruption = new AbortController()
      const { signal } = interruption
      const progress = () => {
        setTimeout(() => interruption.abort(), 100)
      }
      // clinic cannot attach to a running process, so for clinic the start of an agent is interrupted.
      const request = name === 'clinic' ? {} : wanted.request
      const recording = record({ ...wanted, request, signal }, { ...silent, progress })
      await assert.rejects(recording, { exitCode: INTERRUPTED_EXIT_CODE })
      assert.deepEqual(await left(wanted), [])
    })
  })
}

test('after a failure, the raw data of a tool that attached is kept, and pages without a record are removed', async (t) => {
  const wanted = { ...(await wantedIn(t)), durationMs: 0 }
  const failing = recordCapture<CaptureRecord>('syscalls', wanted, silent, async (capture) => {
    await using target = await openTarget(wanted.request, { join: [], signal: wanted.signal })
    const attach = async () => ({ async stop() {}, async [Symbol.asyncDispose]() {} })
    await capture.watch('watching', target, attach, undefined)
    await writeFile(join(capture.folders.traces, 'strace.txt'), '1 read(0) = 0\n')
    await writeFile(join(capture.folders.results, 'report.md'), 'System calls')
    throw new Error('the report cannot be made')
  })
  await assert.rejects(failing, /cannot be made/)
  assert.deepEqual(await readdir(wanted.resultsDir), [])
  const [id = ''] = await readdir(wanted.tracesDir)
  assert.deepEqual(await readdir(join(wanted.tracesDir, id)), ['strace.txt'])
})

test('a full disk does not cost the record, which is returned with the failure', async (t) => {
  const full = new UserError('the disk is full')
  const { record, writeFailure } = await recordCapture(
    'flamegraph',
    await wantedIn(t),
    silent,
    async (capture) => {
      await capture.save(() => Promise.reject(full))
      return sampleProfile()
    },
  )
  assert.deepEqual([record.profile, writeFailure], [sampleProfile().profile, full])
})

test('a death that a tool causes by stopping its member is no warning about the capture', async (t) => {
  const wanted = { ...(await wantedIn(t)), durationMs: 0 }
  for (const [childPid, expected] of [
    [process.pid, 0],
    [undefined, 1],
  ] as const) {
    await recordCapture('flamegraph', wanted, silent, async (capture) => {
      await using opened = await openTarget(wanted.request, { join: [], signal: wanted.signal })
      const warnings: Finding[] = []
      const target = { ...opened, warnings: () => [...warnings] }
      const attach = async () => ({
        childPid,
        stop: async () => warnings.push({ code: 'members-dropped', message: '', advice: null }),
        async [Symbol.asyncDispose]() {},
      })
      await capture.watch('watching', target, attach, undefined)
      assert.equal(capture.warningsOf(target).length, expected)
      return sampleProfile()
    })
  }
})
