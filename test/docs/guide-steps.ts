/**
 * How the slow suite runs each command of the guides. A command keeps its words, except that `set` shortens its
 * durations and shrinks its cluster, and `swap` replaces what a test cannot have, such as a downloaded library.
 * A command that starts a cluster is only parsed if another step or test runs its kind.
 */
import { globSync, readFileSync } from 'node:fs'

export const GUIDES = ['docs/start/first-run.md', ...globSync('docs/guides/*.md').sort()]

export type Need =
  'project' | 'stored' | 'serf' | 'memberlist' | 'perf' | 'tracer' | 'collector' | 'agent'

export type Step = {
  readonly command: RegExp
  /** Flags that replace the guide's, or are added. */
  readonly set?: string
  /** Replaces whole words. The test provides `{agent}` and `{collector}`. */
  readonly swap?: Readonly<Record<string, string>>
  readonly needs?: readonly Need[]
  /** The exit codes that a correct program can give on a busy machine. The default is 0. */
  readonly codes?: readonly number[]
  readonly prints: RegExp
}

/** `because` says why the command is only parsed, and which test runs its kind. */
export type Unrun = { readonly command: RegExp; readonly because: string }

const RUN = '--duration 2s --warmup 0 --nodes 2 --no-bare-rtt'
const AGENTS = `${RUN} --base-port 0`
const CAPTURE = '--duration 1s --nodes 2 --no-control'
const ROLLOUT = '--peers 50 --duration 2s --every 500ms --away-for 500ms'
const BLOCK = '--blocks 1 --duration 2s --warmup 0 --nodes 2 --no-explain'
const SIMULATION = '--nodes 8 --duration 20s --runs 1'
const MARK = /^[✓!✗] /m
const PROFILE = /^Profile of /m

/** The first match decides. */
export const STEPS: readonly (Step | Unrun)[] = [
  { command: /^field /, because: 'it takes minutes at any size; see measure-field.test.ts' },
  { command: /--advise/, because: 'it downloads the library; see simulators.test.ts' },
  { command: /^bisect /, because: 'it needs a history with a fault; see misconduct.real.test.ts' },
  { command: /--namespace/, because: 'it needs Kubernetes; see kubernetes.test.ts' },

  { command: /^run .*--sweep/, because: 'it makes nine runs; see peer-options.test.ts' },
  { command: /--cost/, because: 'its work cannot be shortened; see cost.test.ts' },
  { command: /^doctor /, because: 'tutorial.test.ts runs it' },
  {
    command: /^run( '\.\/mine .*)?$/,
    because: 'without-logs.test.ts and doctor-save.test.ts run such commands',
  },
  {
    command: /^run (serf )?--scenario crash|^run memberlist$/,
    because: 'smoke/adapters.test.ts runs a crash of each',
  },
  {
    command: /^run --(duration 30s$|probe-interval)/,
    because: 'readme.test.ts and cli-run.test.ts run them',
  },
  {
    command: /^trace-syscalls( memberlist| --scenario .*)?$/,
    because: 'trace-syscalls.test.ts, smoke/adapters.test.ts and capture-faults.test.ts run them',
  },
  {
    command: /^flamegraph( --backend 0x| :7946)?$/,
    because: 'flamegraph.test.ts and profile-node-member.test.ts run them',
  },

  { command: /^compare .*--sweep/, because: 'jobs.test.ts and survey.test.ts run sweeps' },
  {
    command: /^compare(| main| HEAD~1 HEAD| .*--all.*)$/,
    because: 'tutorial.test.ts and main-commands.test.ts run them',
  },
  {
    command: /^check \.(?!.*--simulate)/,
    because: 'tutorial.test.ts and misconduct.real.test.ts run them',
  },

  {
    command: /^run serf --peers/,
    set: `${ROLLOUT} --warmup 0`,
    needs: ['serf'],
    prints: /among 50 scripted peers/,
  },
  {
    command: /^run memberlist .*--threshold/,
    set: RUN,
    needs: ['memberlist'],
    // Two seconds give too few samples for a p99.
    codes: [99],
    prints: /updates\.latency\.p99/,
  },
  {
    command: /^run --threshold/,
    set: `${AGENTS} --probe-interval 25ms`,
    codes: [0, 99],
    prints: /rtt\.p95/,
  },
  { command: /^run --duration 10s$/, set: AGENTS, prints: MARK },
  {
    command: /^report .*--otlp/,
    swap: { 'http://127.0.0.1:4318': '{collector}' },
    needs: ['collector'],
    prints: /127\.0\.0\.1/,
  },
  { command: /^report .*\.log/, prints: /swim-rs/ },
  { command: /^report reference/, needs: ['stored'], prints: /reference-crash/ },
  { command: /^report/, prints: /steady/ },
  { command: /^history .*\.txt/, prints: / rose by / },
  { command: /^history /, needs: ['stored'], prints: /rtt\.p95/ },

  { command: /^trace-syscalls diff/, prints: /per/ },
  { command: /^trace-syscalls \S+\.strace/, prints: /System calls/ },
  {
    command: /^trace-syscalls :/,
    set: '--duration 1s --no-control',
    swap: { ':7946': '{agent}' },
    needs: ['tracer', 'agent'],
    prints: /^System calls of /m,
  },
  { command: /^perf-stat/, set: CAPTURE, needs: ['perf'], prints: /context switches/ },

  {
    command: /^flamegraph diff/,

    prints: /flamegraph-diff\.html/,
  },
  { command: /^flamegraph \S+\.pprof/, prints: /flamegraph\.html/ },
  {
    command: /^flamegraph .*--memory/,
    set: '--peers 50 --duration 1s',
    swap: { 'memberlist@v0.7.0': 'memberlist' },
    needs: ['memberlist'],
    prints: /^Memory in use$/m,
  },
  {
    command: /^flamegraph .*--peers/,
    set: ROLLOUT,
    swap: { '--open': '' },
    needs: ['serf', 'perf'],
    prints: PROFILE,
  },
  {
    command: /^flamegraph memberlist/,
    set: CAPTURE,
    needs: ['memberlist', 'perf'],
    prints: PROFILE,
  },

  {
    command: /^compare main --peers/,
    set: `${ROLLOUT} --blocks 1 --warmup 0`,
    swap: { main: 'serf memberlist' },
    needs: ['serf', 'memberlist'],
    prints: MARK,
  },
  { command: /^compare /, set: BLOCK, needs: ['project'], prints: MARK },

  {
    command: /^check .*--simulate/,
    set: '--runs 2 --seed 1',
    swap: { '.': 'swimbench' },
    prints: /^✓ /m,
  },

  {
    command: /^simulate /,
    set: SIMULATION,
    swap: { memberlist: 'swimbench', 'SuspicionMult=3,4,6': 'suspicion=3s,4s,6s' },
    prints: MARK,
  },
  { command: /^explain .*\.pcap/, prints: MARK },
  { command: /^explain /, prints: /UDP is blocked/ },
]

/** The swimbench commands in a page's `sh` blocks, without the program's name. */
export function commandsOf(page: string): string[] {
  const blocks = readFileSync(page, 'utf8').match(/```sh\n.*?```/gs) ?? []
  return blocks
    .flatMap((block) => block.replaceAll('\\\n', '').split('\n'))
    .flatMap((line) => /^(?:sudo )?swimbench (.*?)(?: +#.*)?$/.exec(line)?.[1] ?? [])
}

export function stepOf(command: string): Step | Unrun | undefined {
  return STEPS.find((step) => step.command.test(command))
}

/** The words of a command as the test runs it. */
export function shortened(words: readonly string[], { set = '', swap = {} }: Step): string[] {
  const result = words.flatMap((word) =>
    Object.hasOwn(swap, word) ? swap[word].split(' ').filter(Boolean) : word,
  )
  for (const [, flag, value] of set.matchAll(/(--\S+)(?: ([^-]\S*))?/g)) {
    const at = result.indexOf(flag)
    if (at < 0) result.push(flag, ...(value === undefined ? [] : [value]))
    else if (value !== undefined) result[at + 1] = value
  }
  return result
}
