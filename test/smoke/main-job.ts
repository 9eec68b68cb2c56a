/** Runs `run`, `trace-syscalls`, `flamegraph` and `perf-stat` on one built-in subject, and checks their records. */
import assert from 'node:assert/strict'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { findImplementation } from '../../harness/subjects/registry.ts'
import { cli } from '../support/cli.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'
import { argumentOf } from './subjects.ts'

/** These subjects do not probe as SWIM does, so their records may give a reason instead of probe cycles. */
const WITHOUT_PROBES = ['chitchat', 'valkey']
/** This subject keeps the defaults. A default profile adds dozens of members, and this one's are frugal. */
const WITH_DEFAULTS = 'foca'
/** These get the default tracer, and the others strace. bpftrace compiles for several seconds each time. */
const ONE_PER_LANGUAGE = ['foca', 'memberlist', 'kinship', 'scalecube', 'valkey']
export const SHORT_CAPTURE = ['--nodes', '3', '--duration', '3s', '--no-control']
/** This subject probes every 5 s, so a shorter capture would have a probe cycle only by chance. */
const SLOW_PROBER = 'dskit'
/** A join that gossip has lost waits for a state sync, which can take two periods of a minute. No member's timer changes. */
export const PATIENT_JOIN = ['--join-timeout', '3m']

export const MAIN_COMMANDS: Readonly<Record<string, (name: string) => Promise<void>>> = {
  async run(name) {
    await using out = await temporaryFolder()
    const short = name === WITH_DEFAULTS ? [] : ['--duration', '10s']
    const flags = [...short, '--no-bare-rtt', ...PATIENT_JOIN]
    const { id, rtt, rttWithheld } = await json('run', name, out.path, flags)
    const spans = await readFile(join(out.path, 'traces', id, 'spans.jsonl'), 'utf8').catch(
      () => '',
    )
    assertCycles(name, 'RTT samples', rtt?.count, rttWithheld)
    assertCycles(name, 'spans', spans.split('"spanId"').length - 1, rttWithheld)
  },
  async 'trace-syscalls'(name) {
    const tool = ONE_PER_LANGUAGE.includes(name) ? [] : ['--tool', 'strace']
    const { callsPerCycle, probeCycles } = (await capture('trace-syscalls', name, tool)).syscalls
    assertCycles(name, 'system calls per cycle', callsPerCycle, probeCycles?.reason)
  },
  async flamegraph(name) {
    // By default the members would probe every 10 ms, also while the samples are analysed.
    const canSlowDown = findImplementation(name).knobs.includes('probeIntervalMs')
    const { profile } = await capture(
      'flamegraph',
      name,
      canSlowDown ? ['--probe-interval', '100ms'] : [],
    )
    const [{ samples, functions }] = profile.views
    assert.ok(samples >= (name === WITH_DEFAULTS ? 1000 : 50), `only ${samples} profile samples`)
    assert.ok(functions.length > 0, 'the profile names no function')
  },
  async 'perf-stat'(name) {
    const { counters, probeCycles } = (await capture('perf-stat', name)).perfStat
    const switches = counters.find(({ event }) => event === 'context-switches')
    assertCycles(name, 'counters per cycle', switches?.perCycle, probeCycles?.reason)
  },
}

async function capture(command: string, name: string, flags: readonly string[] = []) {
  await using out = await temporaryFolder()
  const short =
    name === SLOW_PROBER ? SHORT_CAPTURE.map((word) => word.replace('3s', '7s')) : SHORT_CAPTURE
  return await json(command, name, out.path, name === WITH_DEFAULTS ? [] : [...short, ...flags])
}

async function json(command: string, name: string, out: string, flags: readonly string[]) {
  const { code, stdout, stderr } = await cli([
    command,
    argumentOf(name),
    ...flags,
    '--out',
    out,
    '--json',
  ])
  assert.equal(code, 0, `exit code ${code}\n${stderr}${stdout.slice(0, 2000)}`)
  return JSON.parse(stdout)
}

/** Fails if a value that needs probe cycles is missing, unless the subject has none and says why. */
function assertCycles(
  name: string,
  what: string,
  value?: number | null,
  reason?: string | null,
): void {
  const isExcused = WITHOUT_PROBES.includes(name) && typeof reason === 'string'
  assert.ok((value ?? 0) > 0 || isExcused, `no ${what}: ${reason}`)
}
