/** Repositories with one commit for each planted change: our agent, a C member whose RTT is inferred from packets, and memberlist. */
import { execFileSync } from 'node:child_process'
import { cpSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'

/** A no-op builds another program that does the same, so it is measured. `identical` builds the same program. */
type Single = 'identical' | 'no-op' | 'slowdown' | 'function' | 'syscall' | 'leak' | 'message'
export type Plant = Single | 'together'
type Edit = readonly [file: string, before: string, after: string]

export type PlantedSubject = {
  /** What `compare` needs to build and start it. */
  readonly flags: readonly string[]
  readonly edits: (delayUs: number) => Readonly<Partial<Record<Single, Edit>>>
  /** The changes that the comparison must list. */
  readonly names: Readonly<Partial<Record<Plant, RegExp>>>
  /** The changes of the plant `together`, which is one commit. */
  readonly together: readonly Single[]
  copyTo(folder: string): void
}

const ROOT = resolve(import.meta.dirname, '../../..')
const ACK = 'agent/wire/plain-ack.ts'
const SEALS = '  seal(into, HEADER_BYTES, self, key)\n  return true\n}\n'
const ANSWERS = "  send_message('a',"
const PING_HANDLER = 'handlePing(buf []byte, from net.Addr) {\n'

const beforeAck = (call: string, rest = ''): Edit => [ACK, SEALS, `  ${call}\n${SEALS}${rest}\n`]
const defining = (name: string): Edit => ['member.c', '#include', `#define ${name}\n#include`]

const PLANTED = {
  agent: {
    flags: [],
    // A ping with trace context bypasses the code that has the other changes.
    together: ['function', 'syscall', 'leak'],
    names: {
      function: /validatePing/,
      syscall: /getrusage/,
      leak: /^memory\.growth$/,
      message: /ping/,
    },
    copyTo(folder) {
      const archive = execFileSync('git', ['-C', ROOT, 'archive', 'HEAD'], { maxBuffer: 2 ** 30 })
      execFileSync('tar', ['-x', '-C', folder], { input: archive })
    },
    edits: (delayUs) => ({
      identical: ['README.md', '\n', '\n\n'],
      'no-op': ['agent/main.ts', '`swimbench agent: ', '`agent of swimbench: '],
      slowdown: beforeAck(
        `for (const end = performance.now() + ${delayUs / 1000}; performance.now() < end; );`,
      ),
      function: beforeAck(
        'hash = validatePing(hash)',
        `let hash = 1
        function validatePing(value: number): number {
          for (let round = 0; round < 100_000; round++) value = Math.imul(value ^ (value >>> 7), 16777619) + round | 0
          return value
        }`,
      ),
      syscall: beforeAck('process.cpuUsage()'),
      leak: beforeAck('kept.push(new Uint8Array(16384).fill(1))', 'const kept: Uint8Array[] = []'),
      message: [
        'agent/protocol/probing.ts',
        '= config.contextOnWire',
        '= config.contextOnWire || nowMs > 0',
      ],
    }),
  },
  memberlist: {
    flags: [],
    together: [],
    names: {},
    copyTo(folder) {
      const download = ['mod', 'download', '-json', 'github.com/hashicorp/memberlist@v0.7.0']
      const { Dir } = JSON.parse(execFileSync('go', download, { encoding: 'utf8' }))
      execFileSync('cp', ['-r', '--no-preserve=mode', `${Dir}/.`, folder])
    },
    edits: (delayUs) => ({
      identical: ['README.md', '\n', '\n\n'],
      'no-op': ['net.go', 'Failed to decode ping request', 'Could not decode ping request'],
      slowdown: [
        'net.go',
        PING_HANDLER,
        `${PING_HANDLER}\tfor began := time.Now(); time.Since(began) < ${Math.round(delayUs * 1000)}; {\n\t}\n`,
      ],
    }),
  },
  native: {
    together: ['function', 'syscall', 'leak', 'message'],
    flags: [
      ...['--build', 'cc -O2 -o member member.c'],
      ...['--start', './member {address} {probeIntervalMs} {seeds}'],
    ],
    names: {
      function: /validate_ping/,
      syscall: /getsockname/,
      leak: /^memory\.growth$/,
      message: /UDP|atagram/,
    },
    copyTo: (folder) =>
      cpSync(join(ROOT, 'test/fixtures/explained/member.c'), join(folder, 'member.c')),
    edits: (delayUs) => ({
      identical: ['member.c', '\n', '\n\n'],
      'no-op': ['member.c', '#include', 'const char version[] = "2";\n#include'],
      slowdown: [
        'member.c',
        ANSWERS,
        `  struct timespec a, b;
        clock_gettime(CLOCK_MONOTONIC, &a);
        do clock_gettime(CLOCK_MONOTONIC, &b);
        while ((b.tv_sec - a.tv_sec) * 1000000000 + b.tv_nsec - a.tv_nsec < ${Math.round(delayUs * 1000)});
        ${ANSWERS}`,
      ],
      function: defining('BUSY'),
      syscall: defining('SYSCALL'),
      leak: defining('LEAK'),
      message: defining('LARGE'),
    }),
  },
} satisfies Record<string, PlantedSubject>

export const SUBJECTS: Readonly<Record<string, PlantedSubject>> = {
  ...PLANTED,
  // swimbench cannot set this member's interval, so its probes keep their phases.
  fixed: {
    ...PLANTED.native,
    flags: PLANTED.native.flags.with(-1, './member {address} 100 {seeds}'),
  },
}

/** Adds a child of the tag `base`, unless it exists, and returns its tag. */
export function plant(subject: PlantedSubject, folder: string, name: Plant, delayUs = 0): string {
  const git = (...args: string[]): string =>
    execFileSync(
      'git',
      ['-c', 'user.name=Benchmark', '-c', 'user.email=benchmark@example.org', ...args],
      {
        cwd: folder,
        encoding: 'utf8',
      },
    )
  const commit = (tag: string): void => {
    git('add', '--all')
    git('commit', '--quiet', '-m', tag)
    git('tag', tag)
  }
  if (!existsSync(folder)) {
    mkdirSync(folder, { recursive: true })
    subject.copyTo(folder)
    git('init', '--quiet')
    commit('base')
  }
  if (git('tag', '--list', name) !== '') return name
  git('checkout', '--quiet', '--detach', 'base')
  for (const single of name === 'together' ? subject.together : [name]) {
    const edit = subject.edits(delayUs)[single]
    if (edit === undefined) throw new Error(`this subject has no plant ${single}`)
    const [file, before, after] = edit
    const text = readFileSync(join(folder, file), 'utf8')
    if (!text.includes(before)) throw new Error(`cannot plant ${single}: ${file} has changed`)
    writeFileSync(join(folder, file), text.replace(before, after))
  }
  commit(name)
  return name
}
