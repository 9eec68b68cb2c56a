/**
 * Runs test files on request, with the instrumented copy in place of the sources and at most one mutant switched on.
 * It is also its own test reporter, because only a reporter learns whether a test has failed.
 */
import { globSync, readFileSync } from 'node:fs'
import { registerHooks } from 'node:module'
import { join } from 'node:path'
import nodeTest, { describe, type TestContext } from 'node:test'
import type { TestEvent } from 'node:test/reporters'
import { pathToFileURL } from 'node:url'
import { fixDefaultSeeds } from '../../runner/default-seeds.ts'

export type Request = {
  readonly file: string
  /** The positions of the tests to run. By default all of them run, and their coverage is measured. */
  readonly tests?: readonly number[]
  readonly mutant?: string | undefined
  /** Whether the mutant is in code that runs when its module is loaded. */
  readonly isStatic?: boolean
}

export type Reply = {
  readonly hasPassed: boolean
  /** The position of the test that failed. Later ones do not run. */
  readonly failed: number | undefined
  /** `covered` has the ids of the mutants whose code ran in the test, or while its file was loaded. */
  readonly tests: readonly { readonly cpuS: number; readonly covered: readonly string[] }[]
  /** The ids of the mutants whose code ran when the sources were loaded. */
  readonly onLoad: readonly string[]
}

type Hits = Record<string, number>
/** The global variable of instrumented code. */
type Switches = {
  isCovering: boolean
  activeMutant?: string | undefined
  currentTestId?: string
  mutantCoverage: { static: Hits; perTest: Record<string, Hits> }
}

const switches: Switches = { isCovering: true, mutantCoverage: { static: {}, perTest: {} } }
let report = (_hasPassed: boolean) => {}

/** Test files import this module in place of `node:test`, so that a request can choose among their tests. */
export let test: (name: string, ...rest: unknown[]) => void
export * from 'node:test'

export default async function* reporter(events: AsyncIterable<TestEvent>): AsyncGenerator<string> {
  for await (const { type, data } of events)
    if ((type === 'test:pass' || type === 'test:fail') && data.nesting === 0)
      report(type === 'test:pass')
  yield ''
}

const [copy = ''] = process.argv.slice(2)
const sources = new Map(
  globSync('**/*.ts', { cwd: copy }).map((file) => [
    pathToFileURL(file).href,
    readFileSync(join(copy, file), 'utf8'),
  ]),
)
const RELOAD = /\?reload=\d+$/
Object.assign(globalThis, { __stryker__: switches })
registerHooks({
  // A module is evaluated once for each URL, so a static mutant needs the sources under new ones.
  resolve(specifier, context, next) {
    if (specifier === 'node:test' && context.parentURL?.includes('.test.ts?'))
      return next(import.meta.url, context)
    const resolved = next(specifier, context)
    const [query = ''] = RELOAD.exec(context.parentURL ?? '') ?? []
    return sources.has(resolved.url) ? { ...resolved, url: resolved.url + query } : resolved
  },
  load(url, context, next) {
    const source = sources.get(url.replace(RELOAD, ''))
    return source ? { format: 'module', source, shortCircuit: true } : next(url, context)
  },
})

let requests = 0
process.on('message', async (request: Request) => {
  if (requests++ === 0) await Promise.all([...sources.keys()].map((url) => import(url)))
  process.send?.(await run(request))
})
// The benchmark has ended.
process.on('disconnect', () => process.kill(process.pid))

async function run({ file, tests, mutant, isStatic }: Request): Promise<Reply> {
  const hits: Record<string, Hits> = {}
  switches.mutantCoverage.perTest = hits
  Object.assign(switches, { activeMutant: mutant, currentTestId: 'file', isCovering: !tests })
  const cpuS: number[] = []
  let failed: number | undefined

  test = (name, ...rest) => {
    const position = cpuS.push(0) - 1
    if (tests?.includes(position) === false) return
    const body = rest.pop() as (context: TestContext) => unknown
    nodeTest(name, rest[0] ?? {}, async (context) => {
      if (failed !== undefined) return
      switches.currentTestId = String(position)
      const before = process.cpuUsage()
      failed = position
      await body(context)
      failed = undefined
      cpuS[position] = process.cpuUsage(before).user / 1e6
    })
  }
  using _seeds = fixDefaultSeeds()
  const hasPassed = await new Promise<boolean>((resolve) => {
    report = resolve
    describe(file, async () => {
      await import(`${pathToFileURL(file).href}?${isStatic ? 'reload' : 'run'}=${requests}`)
    })
  })
  if (tests !== undefined) return { hasPassed, failed, tests: [], onLoad: [] }
  return {
    hasPassed,
    failed,
    tests: cpuS.map((used, at) => ({
      cpuS: used,
      covered: Object.keys({ ...hits['file'], ...hits[at] }),
    })),
    onLoad: Object.keys(switches.mutantCoverage.static),
  }
}
