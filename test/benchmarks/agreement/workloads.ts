/** The runs behind the table. Real and simulated runs get the same options. */
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  writeFileSync,
} from 'node:fs'
import { extname, join } from 'node:path'
import { parseRunRecord, type RunRecord } from '../../../analysis/records/run-record.ts'

export const SUBJECTS = { memberlist: 'memberlist@v0.7.0', foca: 'foca@2.0.0' } as const
export const SIZES = [8, 10, 32]
export const LOSSES = [0, 0.3, 0.4]
export const DURATION_MS = 150_000
/** The gossip about the initial joins ends within this time. */
export const WARMUP_MS = 10_000

export type Half = 'real' | 'simulated'
export type Workload = {
  readonly library: keyof typeof SUBJECTS
  readonly nodes: number
  readonly loss: number
  readonly scenario: 'steady' | 'crashes' | 'pauses'
}

export const WORKLOADS: readonly Workload[] = (['memberlist', 'foca'] as const).flatMap((library) =>
  SIZES.flatMap((nodes): Workload[] => [
    ...LOSSES.flatMap((loss): Workload[] => [
      { library, nodes, loss, scenario: 'steady' },
      { library, nodes, loss, scenario: 'crashes' },
    ]),
    { library, nodes, loss: 0, scenario: 'pauses' },
  ]),
)

export function nameOf({ library, nodes, loss, scenario }: Workload): string {
  return `${library}-${nodes}-${scenario}-loss${Math.round(100 * loss)}`
}

export function optionsOf({ nodes, loss, scenario }: Workload, seed: number, out: string) {
  const file = join(import.meta.dirname, scenario + extname(import.meta.filename))
  return {
    nodes,
    seed,
    out,
    duration: DURATION_MS,
    warmup: WARMUP_MS,
    ...(loss > 0 && { loss }),
    scenario: scenario === 'steady' ? scenario : file,
  }
}

/** The valid records of one half, in a folder for each workload. */
export class Results {
  readonly #folder: string

  constructor(out: string, half: Half) {
    this.#folder = join(out, half)
  }

  /** For the stores of `run` and `simulate`. */
  get scratch(): string {
    return `${this.#folder}-runs`
  }

  count(workload: Workload): number {
    return this.#files(workload).length
  }

  read(workload: Workload): RunRecord[] {
    return this.#files(workload).map((file) => {
      const parsed = parseRunRecord(readFileSync(file, 'utf8'))
      if (!parsed.ok) throw new Error(`${file}: ${parsed.problem}`)
      return parsed.record
    })
  }

  add(workload: Workload, record: RunRecord): void {
    const folder = join(this.#folder, nameOf(workload))
    const file = join(folder, `${record.seed}.json`)
    mkdirSync(folder, { recursive: true })
    writeFileSync(`${file}.partial`, JSON.stringify(record))
    renameSync(`${file}.partial`, file)
  }

  #files(workload: Workload): string[] {
    const folder = join(this.#folder, nameOf(workload))
    const names = existsSync(folder) ? readdirSync(folder) : []
    return names.filter((name) => name.endsWith('.json')).map((name) => join(folder, name))
  }
}
