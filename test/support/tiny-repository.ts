/** A git repository with a tiny agent that builds quickly. Each commit sets the agent's delay or makes it fail. */
import { execFileSync } from 'node:child_process'
import { cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { mkdir } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { configFrom } from '../../agent/protocol/presets.ts'
import { seededRandom } from '../../agent/runtime/random.ts'
import type { BlockRunOptions } from '../../harness/measurements/block-run-options.ts'
import type { Script } from './mock-executor.ts'
import { sampleRun } from './sample-run.ts'

const PROJECT = fileURLToPath(new URL('../fixtures/tiny-project', import.meta.url))
const { record: SAMPLE } = sampleRun({ agents: 2, durationS: 2 })

export type TinySettings = {
  /** How long its agent is busy before it answers a ping. */
  readonly delayUs?: number
  /** Replaces the protocol's probe interval, which can then be long enough for a timeout that no stall reaches. */
  readonly probeEveryMs?: number
  readonly contract?: number
  readonly failsToStart?: boolean
  readonly failsToBuild?: boolean
  /** The agent fails to start after exactly `failsAt` earlier starts, or after at least `failsFrom`. */
  readonly failsAt?: number
  readonly failsFrom?: number
}

export class TinyRepository {
  readonly path: string
  /** Commits in the order in which they were made. */
  readonly shas: string[] = []

  private constructor(path: string) {
    this.path = path
  }

  /** Creates the repository in a folder under `base`, on branch main, with no commits. */
  static async create(base: string): Promise<TinyRepository> {
    const path = join(base, 'tiny repository')
    await mkdir(path)
    cpSync(PROJECT, path, { recursive: true })
    const repository = new TinyRepository(path)
    repository.git('init', '--quiet', '--initial-branch', 'main')
    repository.git('config', 'user.name', 'Tiny')
    repository.git('config', 'user.email', 'tiny@example.org')
    return repository
  }

  /** Makes one commit for each entry of `history`, and returns the last SHA. */
  commit(...history: readonly TinySettings[]): string {
    for (const settings of history) {
      this.change(settings)
      const number = this.shas.length + 1
      // A bisection does not even build a commit whose files it has already seen.
      this.write('number.txt', `${number}\n`)
      this.git('add', '--all')
      this.git(
        'commit',
        '--quiet',
        '--allow-empty',
        '-m',
        `change ${number}: ${JSON.stringify(settings)}`,
      )
      this.shas.push(this.git('rev-parse', 'HEAD'))
    }
    return this.shas.at(-1) ?? ''
  }

  /** Applies the settings to the working tree without committing. */
  change({ failsToBuild = false, ...settings }: TinySettings): void {
    this.write('settings.json', `${JSON.stringify(settings)}\n`)
    if (failsToBuild) this.write('broken.js', 'throw new Error("this does not build")\n')
    const manifest = {
      name: 'tiny',
      version: '1.0.0',
      type: 'module',
      private: true,
      scripts: { build: failsToBuild ? 'node broken.js' : 'node build.js' },
    }
    this.write('package.json', `${JSON.stringify(manifest, null, 2)}\n`)
  }

  write(name: string, text: string): void {
    mkdirSync(dirname(join(this.path, name)), { recursive: true })
    writeFileSync(join(this.path, name), text)
  }

  git(...args: readonly string[]): string {
    return execFileSync('git', ['-C', this.path, ...args], {
      encoding: 'utf8',
      stdio: 'pipe',
    }).trim()
  }
}

/**
 * For `mockContext`: the record of a tiny build, without starting it. The RTT is 100 µs plus the build's delay, with up to
 * 2 % of noise that depends on the seed and the build.
 */
export const tinyRecord: Script = ({ program, seed, partner }) => {
  const settings = join(program?.build ?? '', 'dist/agent/settings.json')
  const { delayUs = 0 } = JSON.parse(readFileSync(settings, 'utf8')) as TinySettings
  const rttS = (100 + delayUs) * 1e-6 * (1 + 0.02 * seededRandom(seed, delayUs)())
  return {
    commit: program?.commit ?? null,
    rtt: { ...SAMPLE.rtt, p50: rttS, mean: rttS },
    measuredUnder: { ...SAMPLE.measuredUnder, ...(partner && { duet: true }) },
  }
}

/** Options for very short runs with no warm-up and no graceful leave period. */
export function tinyRuns(base: string, some: Partial<BlockRunOptions> = {}): BlockRunOptions {
  return {
    scenario: 'steady',
    nodes: 2,
    agentsPerProcess: 1,
    basePort: 0,
    durationMs: 300,
    warmupMs: 0,
    preset: 'default',
    protocol: configFrom('default', { probeIntervalMs: 10, probeTimeoutMs: 9, leaveMs: 0 }),
    scenarioOptions: {},
    spans: false,
    transport: 'auto',
    bareRtt: false,
    resultsDir: join(base, 'results'),
    tracesDir: join(base, 'traces'),
    ...some,
  }
}

/** Similar options as command-line flags. */
export const TINY_FLAGS = [
  ...['--nodes', '2', '--duration', '500ms', '--warmup', '0', '--no-spans', '--no-bare-rtt'],
  ...['--probe-interval', '10ms', '--probe-timeout', '9ms', '--leave', '0', '--no-explain'],
] as const
