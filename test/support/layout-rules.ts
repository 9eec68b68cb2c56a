/** The architecture rules for features and layers: which folder may import which. */
import type { Rule } from './architecture-rules.ts'
import { relativeImports } from './import-graph.ts'
import { modulesIn, type SourceTree } from './source-tree.ts'

/** From top to bottom. Each has a folder of this name in `harness/`, in `analysis/` or in both. */
const FEATURES = [
  'report',
  'doctor',
  'bisect',
  'check',
  'field',
  'overhead',
  'history',
  'compare',
  'sweep',
  'cost',
  'measurements',
  'watch',
  'clinic',
  'perf-stat',
  'profiles',
  'syscalls',
  'capture',
  'run',
  'explain',
  'peers',
]

/** The layers of each source folder, from top to bottom. The features together are one layer, and the layers below it are shared. */
const LAYERS = {
  agent: ['process', 'telemetry', 'bare-rtt', 'runtime', 'transport', 'wire', 'protocol'],
  analysis: [
    'features',
    'browser',
    'documents',
    'charts',
    'conformance',
    'judgement',
    'round-trips',
    'stacks',
    'packets',
    'metrics',
    'statistics',
    'formatting',
    'readers',
    'records',
  ],
  harness: [
    'cli',
    'library',
    'features',
    'pages',
    'building',
    'store',
    'cluster',
    'subjects',
    'network',
    'machine',
  ],
}

/** The public API, which entries do not limit. */
export const PUBLIC = /^(?:agent|analysis|harness)\/index\.ts$/

export function featureOf(path: string): string | undefined {
  const [root, folder] = path.split('/')
  return root !== 'agent' && FEATURES.includes(folder) ? folder : undefined
}

/** 0 for the top layer, -1 for an unknown one, and undefined for a file beside the layers. */
function depthOf(path: string): number | undefined {
  // The built-in subjects declare their toolchains, so the two folders are one layer.
  const [root, folder, file] = path.replace('building/libraries/', 'subjects/').split('/')
  return file === undefined
    ? undefined
    : LAYERS[root]?.indexOf(featureOf(path) ? 'features' : folder)
}

const rootOf = (path: string) => path.split('/')[0]
const isShared = (path: string) => depthOf(path) > LAYERS[rootOf(path)].indexOf('features')
const sourcesIn = (tree: SourceTree) => modulesIn(tree, ...Object.keys(LAYERS))
const describe = ({ from, to }) => `${from} imports ${to}`

function importsIn(tree: SourceTree, { isStaticOnly = false } = {}) {
  return sourcesIn(tree).flatMap(([from, text]) =>
    relativeImports(from, isStaticOnly ? text.replaceAll('import(', '(') : text).map((to) => ({
      from,
      to,
    })),
  )
}

function importsIntoFeatures(tree: SourceTree) {
  return importsIn(tree).filter(
    ({ from, to }) => featureOf(to) && featureOf(to) !== featureOf(from) && !PUBLIC.test(from),
  )
}

/** The files that the features' READMEs list under "Entries". */
function entriesIn(tree: SourceTree): string[] {
  return FEATURES.flatMap((feature) => [`analysis/${feature}`, `harness/${feature}`]).flatMap(
    (folder) => {
      const sections = tree.get(`${folder}/README.md`)?.split(/^## /m) ?? []
      const section = sections.find((text) => text.startsWith('Entries\n')) ?? ''
      return [...section.matchAll(/`([\w/-]+\.ts)`/g)].map(([, file]) => `${folder}/${file}`)
    },
  )
}

export const LAYOUT_RULES: readonly Rule[] = [
  {
    sentence: 'layers import only from the layers below them',
    offenders: (tree) => [
      ...importsIn(tree)
        .filter(({ from, to }) => rootOf(from) === rootOf(to) && depthOf(to) < depthOf(from))
        .map(describe),
      ...sourcesIn(tree)
        .filter(([path]) => depthOf(path) === -1)
        .map(([path]) => `${path} is in no layer`),
    ],
    broken: {
      'harness/machine/a.ts': "import type { B } from '../store/b.ts'",
      'harness/store/b.ts': "import { a } from '../machine/a.ts'",
      'harness/attic/c.ts': '',
      'harness/check/d.ts': "import { e } from '../library/e.ts'",
      'analysis/index.ts': "import { f } from './documents/f.ts'",
    },
    says: [
      'harness/machine/a.ts imports harness/store/b.ts',
      'harness/check/d.ts imports harness/library/e.ts',
      'harness/attic/c.ts is in no layer',
    ],
  },
  {
    sentence: 'shared code imports no feature, not even a type or on demand',
    offenders: (tree) =>
      importsIntoFeatures(tree)
        .filter(({ from }) => isShared(from))
        .map(describe),
    broken: {
      'harness/cluster/a.ts': "import type { B } from '../../analysis/explain/b.ts'",
      'analysis/charts/c.ts': "await import('../run/d.ts')",
      'harness/cli/e.ts': "import { f } from '../run/f.ts'",
    },
    says: [
      'harness/cluster/a.ts imports analysis/explain/b.ts',
      'analysis/charts/c.ts imports analysis/run/d.ts',
    ],
  },
  {
    sentence: 'a feature imports one above it only on demand',
    offenders: (tree) =>
      importsIn(tree, { isStaticOnly: true })
        .filter(
          ({ from, to }) =>
            featureOf(to) && FEATURES.indexOf(featureOf(to)) < FEATURES.indexOf(featureOf(from)),
        )
        .map(describe),
    broken: {
      'harness/run/a.ts': "import { b } from '../../analysis/compare/b.ts'",
      'harness/run/c.ts': "await import('../syscalls/d.ts')",
      'harness/compare/e.ts': "import { a } from '../run/a.ts'",
    },
    says: ['harness/run/a.ts imports analysis/compare/b.ts'],
  },
  {
    sentence:
      'a feature is imported only through the entries in its README, and each entry is used',
    offenders(tree) {
      const entries = entriesIn(tree)
      const imports = importsIntoFeatures(tree)
      const used = new Set(imports.map(({ to }) => to))
      return [
        ...imports.filter(({ to }) => !entries.includes(to)).map(describe),
        ...entries
          .filter((entry) => !used.has(entry))
          .map((entry) => `${entry} is an unused entry`),
      ]
    },
    broken: {
      'analysis/explain/README.md': '## Entries\n\n`a.ts`, `old.ts`\n\n## Rules\n\n`rules/b.ts`',
      'harness/watch/c.ts': "import { a } from '../../analysis/explain/a.ts'",
      'harness/watch/d.ts': "import type { B } from '../../analysis/explain/rules/b.ts'",
      'harness/explain/e.ts': "import { b } from '../../analysis/explain/rules/b.ts'",
    },
    says: [
      'harness/watch/d.ts imports analysis/explain/rules/b.ts',
      'analysis/explain/old.ts is an unused entry',
    ],
  },
]
