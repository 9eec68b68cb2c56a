/** Runs `run`, `trace-syscalls`, `flamegraph` and `perf-stat` on one built-in subject, with default flags. */
import assert from 'node:assert/strict'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { cli } from '../support/cli.ts'

/** These subjects do not probe as SWIM does, so their records may give a reason instead of probe cycles. */
const WITHOUT_PROBES = ['chitchat', 'valkey']
const SAMPLES_MIN = 1000
/** A join that gossip has lost waits for a state sync, which can take two periods of a minute. No member's timer changes. */
export const PATIENT_JOIN = ['--join-timeout', '3m']

type Subject = { readonly name: string; readonly argument: string }

export const COLUMNS = [
  'Subject',
  'RTT source',
  'RTT samples',
  'Spans',
  'System calls per cycle',
  'Profile samples',
  'Context switches per cycle',
]

/** Each command returns its cells of a row, in the order of `COLUMNS`. */
export const MAIN_COMMANDS = {
  async run(subject: Subject, out: string) {
    const { id, rtt, rttWithheld, measuredUnder } = await json(
      subject,
      out,
      'run',
      '--duration',
      '30s',
      ...PATIENT_JOIN,
    )
    const spans = await readFile(join(out, 'traces', id, 'spans.jsonl'), 'utf8').catch(() => '')
    return [
      measuredUnder.rttSource ?? 'none',
      cycles(subject, 'RTT samples', rtt?.count, rttWithheld),
      cycles(subject, 'spans', spans.split('"spanId"').length - 1, rttWithheld),
    ]
  },
  async 'trace-syscalls'(subject: Subject, out: string) {
    const { callsPerCycle, probeCycles } = (await json(subject, out, 'trace-syscalls')).syscalls
    return [cycles(subject, 'system calls per cycle', callsPerCycle, probeCycles?.reason)]
  },
  async flamegraph(subject: Subject, out: string) {
    const [{ samples, functions }] = (await json(subject, out, 'flamegraph')).profile.views
    assert.ok(samples >= SAMPLES_MIN, `only ${samples} profile samples`)
    assert.ok(functions.length > 0, 'the profile names no function')
    return [samples.toLocaleString('en')]
  },
  async 'perf-stat'(subject: Subject, out: string) {
    const { counters, probeCycles } = (await json(subject, out, 'perf-stat')).perfStat
    const switches = counters.find(({ event }) => event === 'context-switches')
    return [cycles(subject, 'counters per cycle', switches?.perCycle, probeCycles?.reason)]
  },
} satisfies Record<string, (subject: Subject, out: string) => Promise<string[]>>

async function json({ argument }: Subject, out: string, command: string, ...flags: string[]) {
  const { code, stdout, stderr } = await cli([command, argument, ...flags, '--out', out, '--json'])
  assert.equal(code, 0, `exit code ${code}\n${stderr}${stdout.slice(0, 2000)}`)
  return JSON.parse(stdout)
}

/** Formats a value that needs probe cycles. Fails if it is missing, unless the subject has none and says why. */
function cycles(
  { name }: Subject,
  what: string,
  value?: number | null,
  reason?: string | null,
): string {
  const isExcused = WITHOUT_PROBES.includes(name) && typeof reason === 'string'
  assert.ok((value ?? 0) > 0 || isExcused, `no ${what}: ${reason}`)
  return value ? value.toLocaleString('en', { maximumFractionDigits: value < 100 ? 1 : 0 }) : '–'
}
