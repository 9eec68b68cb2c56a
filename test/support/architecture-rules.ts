/**
 * The invariants of ARCHITECTURE.md that can be checked automatically. Each rule inspects a source tree and lists the
 * violations. Each also comes with a minimal tree that violates it, which proves that the rule can still fail.
 */

import { join } from 'node:path/posix'
import { circlesIn, relativeImports } from './import-graph.ts'
import { LAYOUT_RULES, PUBLIC } from './layout-rules.ts'
import { importsOf, modulesIn, type SourceTree, withoutComments } from './source-tree.ts'

export type Rule = {
  readonly sentence: string
  readonly offenders: (tree: SourceTree) => string[]
  /** Files that violate the rule. `says` lists the violations that the rule must report for them. */
  readonly broken: Readonly<Record<string, string>>
  readonly says: readonly string[]
}

/** Which folders each folder may import from, besides itself. Anything absent is forbidden. */
const ALLOWED: Readonly<Record<string, readonly string[]>> = {
  agent: [],
  analysis: [],
  harness: ['agent', 'analysis'],
  test: ['agent', 'analysis', 'harness', 'packaging'],
}
const SOURCE_FOLDERS = ['agent', 'analysis', 'harness'] as const
/** The layers of `harness/cluster`, from top to bottom. Its top-level files are above all of them. */
const CLUSTER_LAYERS = [
  'workload',
  'simulation',
  'processes',
  'hosts',
  'adapted',
  'packets',
  'telemetry',
  'members',
]
/** The only files that may open a network or start members, by the call that does it. */
const STARTERS: Readonly<Record<string, readonly string[]>> = {
  'VirtualNetwork.open(': ['start-cluster.ts', 'hosts/hosts.ts'],
  '.openNetwork(': ['start-cluster.ts'],
  'new LiveObserver(': ['start-cluster.ts'],
  'peers?.start(': ['start-cluster.ts'],
  'PeersProcess.start(': ['../peers/peers-plan.ts'],
  'ProcessCluster.start(': ['start-cluster.ts'],
  'LaunchedProcess.start(': ['processes/process-cluster.ts', 'start-agent.ts'],
  'new SimulatedCluster(': ['simulation/start-simulation.ts'],
  'SimulatorCluster.start(': ['simulation/start-simulation.ts'],
}
const FILE_WRITE_CALLS =
  /\b(?:writeFile|appendFile|createWriteStream|copyFile|mkdtemp|mkdir|rename|rmdir|rm|unlink|symlink|truncate)(?:Sync)?\b/
/** Properties specific to Node's `process`, which distinguish it from a local variable of the same name. */
const PROCESS_PROPERTIES =
  '(?:arch|argv|chdir|cpuUsage|cwd|emit|env|exec|exit|get[ug]id|kill|memoryUsage|nextTick|off|on|platform|ppid|resourceUsage|send|std(?:in|out|err)|title|umask|uptime|version)'
const READS_PROCESS = `(?<![\\w.'"\`])process\\.${PROCESS_PROPERTIES}\\w*`
/** Tests that do not mirror a single source file. */
const UNMIRRORED_TESTS =
  /^test\/(?:architecture\.test|harness\/cli\/modes\.test|benchmarks\/|docs\/|compatibility\/|packaging\/|end-to-end\/|fuzzing\/|simulation\/|smoke\/|support\/|fixtures\/)/

function importing(
  tree: SourceTree,
  folders: readonly string[],
  pattern: RegExp,
): [string, string][] {
  return modulesIn(tree, ...folders).flatMap(([path, text]) =>
    importsOf(text)
      .filter((specifier) => pattern.test(specifier))
      .map((specifier): [string, string] => [path, specifier]),
  )
}

/** Lists each file whose code matches the pattern, with the matching text. Comments are ignored. */
function containing(modules: readonly (readonly [string, string])[], pattern: RegExp): string[] {
  return modules.flatMap(([path, text]) => {
    const found = pattern.exec(withoutComments(text))
    return found === null ? [] : [`${path}: ${found[0].trim()}`]
  })
}

/** -1 for the top-level files, and NaN for an unknown folder. */
function clusterDepthOf(path: string): number {
  const [, , folder = '', file] = path.split('/')
  // The search starts clusters, and a cluster follows its recipe.
  if (file === undefined || folder === 'recipe') return -1
  return CLUSTER_LAYERS.includes(folder) ? CLUSTER_LAYERS.indexOf(folder) : Number.NaN
}

/** A small feature has no `report/` folder, so its reports are recognized by their names. */
const REPORT =
  /\/(?:documents|graph|report|live)\/|-(?:document|blocks|frame|headline|numbers|text|verdict)\.ts$/
const DECIDE = 'analysis/judgement/decide.ts'
/** The only files besides `decide.ts` whose code may contain these. */
const NEAR_A_TICK: Readonly<Record<string, readonly string[]>> = {
  '✓': [
    // Its matrix counts the successes in a log, which is no verdict.
    'analysis/explain/report/incident-blocks.ts',
    // It reads the status column of a user's table.
    'analysis/compare/samples/row-faults.ts',
  ],
  // A cast would get around the type.
  '\\bas (?:Mark|Headline|VerdictBlock|Answer|Document)\\b': [],
  "\\bmark: 'good'|\\boutcome: 'passed'": [],
}

/** The first has `exitWith`, and the others report an error that was thrown. */
const SET_EXIT_CODES = [
  'harness/cli/command-line/exit-codes.ts',
  'harness/cli/command-line/base-command.ts',
  'harness/cli/command-line/start.ts',
  'harness/cli/main.ts',
]

export const RULES: readonly Rule[] = [
  {
    sentence: 'only decide makes a ✓',
    offenders: (tree) =>
      Object.entries(NEAR_A_TICK).flatMap(([pattern, allowed]) =>
        containing(
          modulesIn(tree, ...SOURCE_FOLDERS).filter(
            ([path]) => ![DECIDE, ...allowed].includes(path),
          ),
          new RegExp(pattern),
        ),
      ),
    broken: {
      [DECIDE]: "const tone = 'good' as Mark",
      'harness/a.ts': "print('✓ Done')",
      'analysis/documents/c.ts': "const verdict = { tone: 'good', text } as VerdictBlock",
      'harness/d.ts': "const decision = { mark: 'good', sentence, exitCodes }",
    },
    says: [
      'harness/a.ts: ✓',
      'analysis/documents/c.ts: as VerdictBlock',
      "harness/d.ts: mark: 'good'",
    ],
  },
  {
    sentence: 'reports ask no questions of their own',
    offenders: (tree) =>
      containing(
        modulesIn(tree, 'analysis').filter(([path]) => REPORT.test(path)),
        /\b(?:evidenceFor|usableRun)\(/,
      ),
    broken: { 'analysis/documents/a.ts': "decide({ evidence: [evidenceFor('a value', 1)] })" },
    says: ['analysis/documents/a.ts: evidenceFor('],
  },
  {
    sentence: 'only exitWith sets the exit code of a command',
    offenders: (tree) =>
      containing(
        modulesIn(tree, 'harness/cli').filter(([path]) => !SET_EXIT_CODES.includes(path)),
        /process\.exitCode = /,
      ),
    broken: { 'harness/cli/commands/a.ts': 'if (!ok) process.exitCode = 1' },
    says: ['harness/cli/commands/a.ts: process.exitCode ='],
  },
  {
    sentence: 'folders import only from the folders below them',
    offenders: (tree) =>
      modulesIn(tree, ...Object.keys(ALLOWED)).flatMap(([path, text]) => {
        const [owner = ''] = path.split('/', 1)
        return relativeImports(path, text)
          .map((target) => target.split('/', 1)[0] ?? '')
          .filter((target) => target !== owner && !ALLOWED[owner]?.includes(target))
          .map((target) => `${path} imports ${target}/`)
      }),
    broken: {
      'analysis/a.ts': "import { run } from '../harness/run.ts'",
      'agent/b.ts': "const x = await import('../analysis/index.ts')",
      'harness/c.ts': "import type { X } from '../agent/index.ts'",
    },
    says: ['analysis/a.ts imports harness/', 'agent/b.ts imports analysis/'],
  },
  {
    sentence: 'the public entry points are not used internally',
    offenders: (tree) =>
      modulesIn(tree, ...SOURCE_FOLDERS)
        .filter(([path]) => !PUBLIC.test(path))
        .flatMap(([path, text]) =>
          relativeImports(path, text)
            .filter((target) => PUBLIC.test(target))
            .map((target) => `${path} imports ${target}`),
        ),
    broken: {
      'harness/a.ts': "import { x } from '../analysis/latency/x.ts'",
      'harness/b.ts': "import { x } from '../analysis/index.ts'",
    },
    says: ['harness/b.ts imports analysis/index.ts'],
  },
  ...LAYOUT_RULES,
  {
    sentence: 'the folders of harness/cluster import only from the folders below them',
    offenders: (tree) =>
      modulesIn(tree, 'harness/cluster').flatMap(([path, text]) => {
        const depth = clusterDepthOf(path)
        if (Number.isNaN(depth)) return [`${path} is in no layer`]
        return relativeImports(path, text)
          .filter((target) => target.startsWith('harness/cluster/'))
          .filter((target) => clusterDepthOf(target) < depth)
          .map((target) => `${path} imports ${target}`)
      }),
    broken: {
      'harness/cluster/a.ts': "import { b } from './members/b.ts'",
      'harness/cluster/members/b.ts': "import type { C } from '../processes/c.ts'",
      'harness/cluster/processes/c.ts': "import { a } from '../a.ts'",
      'harness/cluster/attic/d.ts': '',
    },
    says: [
      'harness/cluster/members/b.ts imports harness/cluster/processes/c.ts',
      'harness/cluster/processes/c.ts imports harness/cluster/a.ts',
      'harness/cluster/attic/d.ts is in no layer',
    ],
  },
  {
    sentence: 'only startCluster opens a network or starts the members of a cluster',
    offenders: (tree) =>
      modulesIn(tree, 'harness').flatMap(([path, text]) =>
        Object.entries(STARTERS)
          .filter(([, files]) => !files.some((file) => path === join('harness/cluster', file)))
          .filter(([call]) => withoutComments(text).includes(call))
          .map(([call]) => `${path}: ${call}`),
      ),
    broken: {
      'harness/cluster/start-cluster.ts': 'await VirtualNetwork.open({ seed })',
      'harness/capture/a.ts': 'await VirtualNetwork.open({ seed })',
      'harness/run/b.ts': 'await ProcessCluster.start(options)',
    },
    says: ['harness/capture/a.ts: VirtualNetwork.open(', 'harness/run/b.ts: ProcessCluster.start('],
  },
  {
    sentence:
      'only harness/cluster/recipe chooses the place, the ports or the first seed of members',
    offenders: (tree) =>
      containing(
        modulesIn(tree, 'harness').filter(([path]) => !path.startsWith('harness/cluster/recipe/')),
        /\b(?:place|firstSeed|ownAddresses|loopback)\s*[:=]\s*(?:\[|'(?:one-host|host-each|itself|none|empty|peer|unknown|private|captured|uncaptured)')|\b(?:nextRow|new Trial)\(/,
      ),
    broken: {
      'harness/cluster/recipe/a.ts': "const row = { place: 'one-host' }",
      'harness/doctor/b.ts': "const row = { ...recipe, firstSeed: 'none' }",
      'harness/run/c.ts': "if (recipe.place === 'one-host') nextRow(rows, tried)",
    },
    says: ["harness/doctor/b.ts: firstSeed: 'none'", 'harness/run/c.ts: nextRow('],
  },
  {
    sentence: 'there are no import cycles, even among types',
    offenders: (tree) => circlesIn(tree, SOURCE_FOLDERS),
    broken: {
      'agent/a.ts': "import type { B } from './b.ts'",
      'agent/b.ts': "import { c } from './c.ts'",
      'agent/c.ts': "import { a } from './a.ts'",
      'agent/d.ts': "import { a } from './a.ts'",
    },
    says: ['agent/a.ts → agent/b.ts → agent/c.ts → agent/a.ts'],
  },
  {
    sentence: 'the protocol imports nothing but itself',
    offenders: (tree) => [
      ...importing(tree, ['agent/protocol'], /^[^.]/).map(
        ([path, name]) => `${path} imports ${name}`,
      ),
      ...modulesIn(tree, 'agent/protocol').flatMap(([path, text]) =>
        relativeImports(path, text)
          .filter((target) => !target.startsWith('agent/protocol/'))
          .map((target) => `${path} imports ${target}`),
      ),
    ],
    broken: {
      'agent/protocol/a.ts': "import { randomInt } from 'node:crypto'\nimport { y } from './y.ts'",
      'agent/protocol/b.ts': "import { encode } from '../wire/codec.ts'",
    },
    says: [
      'agent/protocol/a.ts imports node:crypto',
      'agent/protocol/b.ts imports agent/wire/codec.ts',
    ],
  },
  {
    sentence:
      'the protocol and network conditions use no global clock, randomness, timers or console',
    offenders: (tree) =>
      containing(
        modulesIn(tree, 'agent/protocol', 'harness/network/conditions', 'harness/peers/script'),
        /\b(?:Date|Math\.random|set(?:Timeout|Interval|Immediate)|performance|console|process|crypto)\b(?=[.(])|\bMath\.random\b/,
      ),
    broken: {
      'agent/protocol/a.ts': 'const jitter = Math.random()',
      'agent/protocol/b.ts': 'const now = Date.now()',
      'agent/protocol/c.ts': '// Date.now() only in a comment',
      'agent/protocol/d.ts': 'setTimeout(() => {}, 1)',
      'harness/network/conditions/e.ts': 'const isLost = Math.random() < loss',
    },
    says: [
      'agent/protocol/a.ts: Math.random',
      'agent/protocol/b.ts: Date',
      'agent/protocol/d.ts: setTimeout',
      'harness/network/conditions/e.ts: Math.random',
    ],
  },
  {
    sentence: 'nothing in the protocol is asynchronous',
    offenders: (tree) =>
      containing(modulesIn(tree, 'agent/protocol'), /\basync\b|\bawait\b|\bPromise\b/),
    broken: { 'agent/protocol/a.ts': 'export async function handle() {}' },
    says: ['agent/protocol/a.ts: async'],
  },
  {
    sentence: 'analysis imports no Node modules',
    offenders: (tree) =>
      importing(tree, ['analysis'], /^node:/).map(([path, name]) => `${path} imports ${name}`),
    broken: { 'analysis/a.ts': "import { readFileSync } from 'node:fs'" },
    says: ['analysis/a.ts imports node:fs'],
  },
  {
    sentence: 'analysis does not use the clock, Math.random or the process object',
    offenders: (tree) =>
      containing(
        modulesIn(tree, 'analysis'),
        new RegExp(
          `\\bDate\\.now\\b|\\bnew Date\\(\\)|\\bperformance\\.now\\b|\\bMath\\.random\\b|${READS_PROCESS}`,
        ),
      ),
    broken: {
      'analysis/a.ts': 'const today = new Date()',
      'analysis/b.ts': "const wide = process.stdout.columns; const name = 'process.pid'",
      'analysis/c.ts': 'const then = new Date(record.startedAt)',
    },
    says: ['analysis/a.ts: new Date()', 'analysis/b.ts: process.stdout'],
  },
  {
    sentence:
      'only harness/machine/command.ts spawns processes, and ps.ts below it its one program',
    offenders: (tree) =>
      importing(tree, SOURCE_FOLDERS, /^(?:node:)?child_process$/)
        .map(([path]) => path)
        .filter((path) => !/^harness\/machine\/(?:command|ps)\.ts$/.test(path)),
    broken: {
      'harness/machine/command.ts': "import { spawn } from 'node:child_process'",
      'harness/machine/a.ts': "import { execSync } from 'node:child_process'",
    },
    says: ['harness/machine/a.ts'],
  },
  {
    sentence: 'only harness/machine/files/write.ts removes folders recursively',
    offenders: (tree) =>
      containing(
        modulesIn(tree, ...SOURCE_FOLDERS).filter(([path]) => !path.endsWith('/files/write.ts')),
        /\brm(?:dir)?(?:Sync)?(?=\([^{\n]*\{[^}]*recursive)/,
      ),
    broken: {
      'harness/machine/files/write.ts': 'await rm(path, { recursive: true })',
      'harness/machine/files/a.ts': 'rmSync(join(a, b), { force: true, recursive: true })',
    },
    says: ['harness/machine/files/a.ts: rmSync'],
  },
  {
    sentence: 'only harness/machine/git.ts runs git',
    offenders: (tree) =>
      containing(
        modulesIn(tree, ...SOURCE_FOLDERS).filter(([path]) => path !== 'harness/machine/git.ts'),
        /(?<=\(\s*)'git'(?=,)/,
      ),
    broken: {
      'harness/machine/git.ts': "runCommand('git', args)",
      'harness/machine/a.ts': "machine.run('git', ['status'])",
    },
    says: ["harness/machine/a.ts: 'git'"],
  },
  {
    sentence: 'only harness/machine/files writes files, and only the store removes any',
    offenders: (tree) =>
      modulesIn(tree, ...SOURCE_FOLDERS)
        .filter(([path]) => !path.startsWith('harness/machine/files/'))
        .filter(([path]) => path !== 'harness/store/store.ts')
        .filter(([, text]) => importsOf(text).some((name) => /^node:fs(?:\/promises)?$/.test(name)))
        .filter(([, text]) => FILE_WRITE_CALLS.test(withoutComments(text)))
        .map(([path]) => path),
    broken: {
      'harness/run/run.ts':
        "import { writeFileSync } from 'node:fs'\nwriteFileSync('results/x', '')",
      'harness/machine/files/write.ts': "import { mkdir } from 'node:fs/promises'",
    },
    says: ['harness/run/run.ts'],
  },
  {
    // hrtime and pid are allowed, because neither depends on how the process was started.
    sentence: 'in the agent, only main.ts reads the process object',
    offenders: (tree) =>
      containing(
        modulesIn(tree, 'agent').filter(([path]) => path !== 'agent/main.ts'),
        new RegExp(
          `${READS_PROCESS}|\\{(?! *(?:hrtime|pid)(?:, pid)? *\\})[^}]*\\} from 'node:process'`,
        ),
      ),
    broken: {
      'agent/main.ts': 'process.stdin.resume()',
      'agent/runtime/a.ts': 'const level = process.env.LEVEL',
      'agent/runtime/clock.ts': 'const now = process.hrtime.bigint()',
      'agent/runtime/b.ts': "import { env } from 'node:process'",
    },
    says: ['agent/runtime/a.ts: process.env', "agent/runtime/b.ts: { env } from 'node:process'"],
  },
  {
    sentence: 'only harness/cli imports oclif, and the library does not import harness/cli',
    offenders: (tree) =>
      modulesIn(tree, ...SOURCE_FOLDERS)
        .filter(([path]) => !path.startsWith('harness/cli/'))
        .flatMap(([path, text]) =>
          [...importsOf(text), ...relativeImports(path, text)]
            .filter((name) => /^(?:@oclif|harness\/cli)\//.test(name))
            .map((name) => `${path} imports ${name}`),
        ),
    broken: {
      'harness/cli/a.ts': "import { Flags } from '@oclif/core'",
      'harness/machine/b.ts': "import type { Command } from '@oclif/core'",
      'harness/index.ts': "export { a } from './cli/a.ts'",
    },
    says: ['harness/machine/b.ts imports @oclif/core', 'harness/index.ts imports harness/cli/a.ts'],
  },
  {
    sentence: 'only agent/telemetry imports OpenTelemetry',
    offenders: (tree) =>
      importing(tree, SOURCE_FOLDERS, /^@opentelemetry\//)
        .filter(([path]) => !path.startsWith('agent/telemetry/'))
        .map(([path, name]) => `${path} imports ${name}`),
    broken: {
      'agent/telemetry/sdk.ts': "import { NodeSDK } from '@opentelemetry/sdk-node'",
      'agent/runtime/a.ts': "import { trace } from '@opentelemetry/api'",
    },
    says: ['agent/runtime/a.ts imports @opentelemetry/api'],
  },
  {
    sentence: 'every source file opens with a comment that says what it is for',
    offenders: (tree) =>
      modulesIn(tree, ...SOURCE_FOLDERS)
        .filter(([, text]) => !/^(?:#!.*\n)?\/(?:\*\*|\/)/.test(text))
        .map(([path]) => path),
    broken: {
      'agent/a.ts': "import { b } from './b.ts'",
      'agent/b.ts': '/** What members say to each other. */',
      'harness/cli/main.ts': '#!/usr/bin/env node\n/**\n * The executable.\n */',
    },
    says: ['agent/a.ts'],
  },
  {
    sentence: 'every unit test mirrors a source file',
    offenders: (tree) =>
      [...tree.keys()]
        .filter((path) => path.endsWith('.test.ts') && !UNMIRRORED_TESTS.test(path))
        .filter((path) => !tree.has(testedBy(path))),
    broken: {
      'test/agent/wire/codec.test.ts': '',
      'agent/wire/codec.ts': '',
      'test/analysis/report/html.browser.test.ts': '',
      'analysis/report/html.ts': '',
      'test/agent/gone.test.ts': '',
      'test/simulation/cluster.test.ts': '',
    },
    says: ['test/agent/gone.test.ts'],
  },
  {
    sentence: 'no folder has a catch-all name such as utils',
    offenders: (tree) => [
      ...new Set(
        [...tree.keys()].flatMap((path) => {
          const catchAll = /^(?:.*\/)?(?:utils?|common|helpers?|types|shared|misc|lib)(?=\/)/.exec(
            path,
          )
          return catchAll === null ? [] : [catchAll[0]]
        }),
      ),
    ],
    broken: {
      'agent/utils/a.ts': '',
      'agent/utils/b.ts': '',
      'harness/types/c.ts': '',
      'agent/d.ts': '',
    },
    says: ['agent/utils', 'harness/types'],
  },
  {
    sentence: 'only the public API re-exports',
    offenders: (tree) =>
      containing(
        modulesIn(tree, ...SOURCE_FOLDERS).filter(([path]) => !PUBLIC.test(path)),
        /^export (?:type )?(?:\*|\{[^}]*\})[^\n;]* from /m,
      ).map((offence) => offence.split(':', 1)[0] ?? ''),
    broken: {
      'agent/index.ts': "export { a } from './a.ts'",
      'agent/wire/all.ts': "export * from './codec.ts'",
      'agent/wire/some.ts': "export {\n  a,\n  b,\n} from './codec.ts'",
    },
    says: ['agent/wire/all.ts', 'agent/wire/some.ts'],
  },
  {
    sentence: 'no file contains a machine-specific path',
    offenders: (tree) =>
      [...tree].flatMap(([path, text]) => {
        const found = /(?<![\w.@:/-])\/(?:work|root|home|Users)\/\w+/.exec(text)
        return found === null ? [] : [`${path}: ${found[0]}`]
      }),
    // The path is assembled at run time, so that this file does not violate the rule itself.
    broken: {
      'README.md': `see ${['', 'home', 'somebody'].join('/')}/notes`,
      'agent/a.ts': "'./work/x'",
    },
    says: [`README.md: ${['', 'home', 'somebody'].join('/')}`],
  },
]

/** The source file that a test mirrors. `x.browser.test.ts` and `x.reports.test.ts` also belong to `x.ts`. */
function testedBy(path: string): string {
  return path.replace(/^test\//, '').replace(/(?:\.\w+)?\.test\.ts$/, '.ts')
}
