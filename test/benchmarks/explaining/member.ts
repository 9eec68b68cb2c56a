/** One member of a real cluster: its host, its process and its log. */
import { mkdir, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { RunningCommand } from '../../../harness/machine/command.ts'
import type { Namespace } from './namespace.ts'
import { type MemberSettings, PRODUCTS, type ProductName } from './products.ts'

const LEAVE_TIMEOUT_MS = 30_000

type Paths = { readonly log: string; readonly workDir: string }

export class Member {
  readonly host: Namespace
  readonly settings: MemberSettings
  readonly #product: ProductName
  readonly #paths: Paths
  #process: RunningCommand | undefined

  constructor(product: ProductName, host: Namespace, settings: MemberSettings, paths: Paths) {
    this.host = host
    this.settings = settings
    this.#product = product
    this.#paths = paths
  }

  get isRunning(): boolean {
    return this.#process !== undefined && this.#process.exit === undefined
  }

  async start(overrides: Partial<MemberSettings> = {}): Promise<void> {
    const { log, workDir } = this.#paths
    const { files = {}, args } = PRODUCTS[this.#product]
    await mkdir(workDir, { recursive: true })
    for (const [name, text] of Object.entries(files)) await writeFile(join(workDir, name), text)
    const command = [this.#product, ...args({ ...this.settings, ...overrides })]
    this.#process = await this.host.start(command, log, workDir)
  }

  signal(signal: NodeJS.Signals): boolean {
    return this.#process?.signal(signal) ?? false
  }

  /** Returns whether the process was running. */
  async kill(): Promise<boolean> {
    const wasRunning = this.signal('SIGKILL')
    await this.#process?.exited
    return wasRunning
  }

  /** Returns whether the process exited cleanly. */
  async leave(): Promise<boolean> {
    this.signal('SIGINT')
    return (await this.#process?.endWithin(LEAVE_TIMEOUT_MS))?.code === 0
  }

  async isPaused(): Promise<boolean> {
    return /^State:\tT/m.test(await readFile(`/proc/${this.#process?.pid}/status`, 'utf8'))
  }

  async log(): Promise<string> {
    return readFile(this.#paths.log, { encoding: 'utf8', flag: 'a+' })
  }

  /** Whether it has logged the join of a member at this IP address. */
  async knows(address: string): Promise<boolean> {
    const joins = (await this.log()).matchAll(
      /(?:EventMemberJoin: \S+ |NotifyJoin .*addr=)([\d.]+)/g,
    )
    return joins.some(([, joined]) => joined === address)
  }
}
