/** The package as users install it: with npm, outside the checkout. Needs the registry. */
import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { cpSync, existsSync, globSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { delimiter, dirname, join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { promisify } from 'node:util'
import { temporaryFolder } from '../support/temporary-folder.ts'

const ROOT = join(import.meta.dirname, '../..')
const INSTALL = 'npm install --no-audit --no-fund --prefer-offline'
const SWIMBENCH = 'node_modules/.bin/swimbench'
const SHORT_RUN = `${SWIMBENCH} run -n 2 -d 1s --warmup 0 --probe-interval 200ms --base-port 0 --no-bare-rtt -q --json`
const SIZE_MB_MAX = 103
const NOT_FOR_THE_BUILD = [
  'clinic',
  '@biomejs/biome',
  '@duckdb/node-api',
  'fast-check',
  'knip',
  'playwright-core',
]

type Packages = Record<string, { version?: string; dev?: boolean }>

function packagesIn(lockfile: string): Packages {
  return JSON.parse(readFileSync(lockfile, 'utf8')).packages
}

/** The project starts with our locked versions, so that a new release of a dependency cannot change its size. */
const LOCKED: Packages = Object.fromEntries(
  Object.entries(packagesIn(join(ROOT, 'package-lock.json'))).filter(
    ([path, { dev }]) => path !== '' && !dev,
  ),
)

describe('the installed package', () => {
  let folder: Awaited<ReturnType<typeof temporaryFolder>>
  const at = (...names: string[]) => join(folder.path, ...names)

  /** Runs a shell command without this checkout's programs. */
  function shell(command: string, cwd = at('project')) {
    const node = dirname(process.execPath)
    const path = (process.env['PATH'] ?? '').split(delimiter).filter((one) => !one.endsWith('.bin'))
    const inherited = Object.entries(process.env).filter(
      ([name]) => !/^(?:NODE_TEST|OTEL)_/.test(name),
    )
    const env = { ...Object.fromEntries(inherited), PATH: [node, ...path].join(delimiter), ROOT }
    return promisify(execFile)('sh', ['-c', command], { cwd, env })
  }

  before(async () => {
    folder = await temporaryFolder()
    for (const name of ['repository', 'from-git']) mkdirSync(at(name))
    cpSync(join(ROOT, 'test/fixtures/installed'), at('project'), { recursive: true })
    writeFileSync(
      at('project/package-lock.json'),
      JSON.stringify({ lockfileVersion: 3, packages: LOCKED }),
    )
    await shell(
      `npm init -y && npm pack --silent --ignore-scripts "$ROOT" && ${INSTALL} ./swimbench-*.tgz`,
    )
  })
  after(() => folder[Symbol.asyncDispose]())

  test('is small, and its source maps contain their sources', async (context) => {
    const unlocked = Object.entries(packagesIn(at('project/node_modules/.package-lock.json')))
      .filter(([path, { version }]) => LOCKED[path]?.version !== version)
      .map(([path]) => path)
    assert.deepEqual(unlocked, ['node_modules/swimbench'])
    const sizeMb = Number.parseInt((await shell('du -sm node_modules')).stdout, 10)
    context.diagnostic(`${sizeMb} MB`)
    assert.ok(sizeMb <= SIZE_MB_MAX, `${sizeMb} MB`)
    const maps = globSync(at('project/node_modules/swimbench/dist/**/*.map'))
    assert.notEqual(maps.length, 0)
    for (const map of maps) assert.ok(JSON.parse(readFileSync(map, 'utf8')).sourcesContent[0], map)
  })

  test('lists what it bundles in an SBOM', () => {
    const dist = at('project/node_modules/swimbench/dist')
    const { components } = JSON.parse(readFileSync(join(dist, 'sbom.cdx.json'), 'utf8'))
    const listed = components.map(({ purl }) => decodeURIComponent(purl))
    const manifests = [
      ...globSync(join(dist, 'node_modules/{*,@*/*}/package.json')),
      ...['protobufjs', 'zrender'].map((name) => join(ROOT, 'node_modules', name, 'package.json')),
    ]
    assert.ok(manifests.length > 10)
    for (const manifest of manifests) {
      const { name, version } = JSON.parse(readFileSync(manifest, 'utf8'))
      assert.ok(listed.includes(`pkg:npm/${name}@${version}`), name)
    }
  })

  test('runs a TypeScript scenario in a CommonJS project', async () => {
    const { stdout, stderr } = await shell(`${SHORT_RUN} --scenario scenario.ts --name typed`)
    const { outcome, faults } = JSON.parse(stdout)
    assert.deepEqual([outcome, faults[0].kind, stderr], ['complete', 'pause', ''])
    assert.match(readFileSync(at('project/traces/typed/spans.jsonl'), 'utf8'), /"traceId"/)
    assert.match(
      readFileSync(at('project/results/typed/report.html'), 'utf8'),
      /function reviveOption\(/,
    )
  })

  test('as a library, prints nothing and leaves its host unchanged', async () => {
    const { stdout, stderr } = await shell('node host.mjs')
    assert.equal(stdout + stderr, '')
  })

  test('profiles an agent through the inspector', async () => {
    await shell(
      `${SWIMBENCH} flamegraph -d 1s --nodes 2 --probe-interval 20ms --no-control --out flame`,
    )
    assert.equal(globSync(at('project/flame/**/profile.speedscope.json')).length, 1)
  })

  test('passes the node:test example of its documentation', async () => {
    const guide = readFileSync(
      at('project/node_modules/swimbench/docs/reference/library.md'),
      'utf8',
    )
    writeFileSync(at('project/gossip.test.mjs'), /```js\n(.*?)```/s.exec(guide)?.[1] ?? '')
    const { stdout } = await shell('node --test --test-reporter=tap gossip.test.mjs')
    assert.match(stdout, /^# pass 2$/m)
  })

  test('has types for its options and results', async () => {
    await assert.doesNotReject(
      shell(
        '"$ROOT/node_modules/.bin/tsc" --noEmit --strict --skipLibCheck --module nodenext typed.mts scenario.ts',
      ),
    )
  })

  test('builds itself when it is installed from a git URL', async () => {
    const { stdout: files } = await shell(
      'git ls-files -co --exclude-standard -- . :!test :!results',
      ROOT,
    )
    for (const file of files.trim().split('\n')) {
      if (existsSync(join(ROOT, file))) cpSync(join(ROOT, file), at('repository', file))
    }
    // These have most of the packages, and the build uses none of them.
    const unused = NOT_FOR_THE_BUILD.map((name) => `devDependencies.${name}`).join(' ')
    const others = 'dependencies.0x peerDependencies peerDependenciesMeta'
    await shell(`npm pkg delete ${unused} ${others}`, at('repository'))
    await shell(
      'git init -q && git add -A && git -c user.name=test -c user.email=test@example.com commit -qm test',
      at('repository'),
    )
    await shell(`npm init -y && ${INSTALL} "git+file://${at('repository')}"`, at('from-git'))
    const { stdout } = await shell(`${SHORT_RUN} --no-spans`, at('from-git'))
    assert.equal(JSON.parse(stdout).outcome, 'complete')
  })
})
