/**
 * Starts or resumes a measurement of any kind. A measurement stores its arguments and options once, in
 * `experiment.json`. `--resume` reads them back here, so the rest of a command works as if they had been typed again.
 */
import { basename, resolve } from 'node:path'
import { shellWord } from '../../analysis/formatting/shell-word.ts'
import { beginCommand } from '../building/checkout/command-scope.ts'
import { isMasked } from '../machine/credentials.ts'
import { UserError } from '../machine/errors.ts'
import { lockFolder } from '../machine/files/folder-lock.ts'
import { flagName, type Input, readOptions, refuse, withDefaults } from '../machine/option.ts'
import { out, resume } from '../run/options/common.ts'
import { foldersOf } from '../store/out-folders.ts'
import { lastStartedBy } from '../store/recorded-folders.ts'
import { subjectOrDefault } from '../subjects/default-subject.ts'
import {
  type Invocation,
  type MeasurementOwner,
  refuseOtherRelease,
  storedInvocation,
} from './experiment/storage.ts'

export type MeasurementKind = {
  readonly command: string
  /** Returns the folder of the measurement with this id, prefix or path, or of the `latest` one. */
  find(name: string, resultsDir: string): Promise<string>
}

/** These options apply to one call, and are neither stored nor restored. */
const PER_CALL_OPTIONS = new Set([
  ...['resume', 'out', 'name', 'measure', 'aa', 'explain', 'timeLimit'],
  ...['html', 'markdown', 'csv', 'junit', 'publish', 'quiet', 'json', 'full'],
])

/** A handle on a new or resumed measurement. It keeps the measurement's folder locked until the handle is disposed of. */
export class MeasurementHandle implements MeasurementOwner, AsyncDisposable {
  /** The folder and the stored arguments and options of the measurement that is resumed. */
  resumed: (Invocation & { readonly folder: string }) | undefined
  /** The caller's arguments, or else the stored ones. */
  args: readonly string[]
  /** The caller's options, added to the stored ones. */
  input: Input
  readonly #command = beginCommand()
  readonly #locks = new Map<string, AsyncDisposable>()

  private constructor(args: readonly string[], input: Input) {
    this.args = args
    this.input = Object.fromEntries(Object.entries(input).filter(([, one]) => one !== undefined))
  }

  static async open(
    kind: MeasurementKind,
    args: readonly string[],
    input: Input,
  ): Promise<MeasurementHandle> {
    const resumeOptions = readOptions(
      { resume, out },
      { resume: input['resume'], out: input['out'] },
    )
    if (resumeOptions.resume === undefined) return new MeasurementHandle(args, input)
    const folders = foldersOf(withDefaults({ out }, resumeOptions).out)
    const name = resumeOptions.resume
    const latest = name === 'latest' ? await lastStartedBy(kind.command, folders) : undefined
    const handle = new MeasurementHandle(args, input)
    try {
      await handle.#restore(kind, await kind.find(latest ?? name, folders.resultsDir))
      return handle
    } catch (error) {
      await handle[Symbol.asyncDispose]()
      throw error
    }
  }

  get invocation(): Invocation {
    return { args: this.args, input: withoutPerCall(this.input) }
  }

  /** Stores values that were chosen for this measurement, such as a random seed, as if they had been given. */
  pin(input: Input): void {
    this.input = { ...this.input, ...input }
  }

  /** The subject argument. A new measurement without one stores the default, and a resumed one keeps what it had. */
  subject(note: (text: string) => void): string | undefined {
    const [spec] = this.args
    const subject = this.resumed ? spec : subjectOrDefault(spec, note)
    if (subject !== undefined) this.args = [subject]
    return subject
  }

  async lock(folder: string): Promise<void> {
    if (this.#locks.has(resolve(folder))) return
    const lock = await lockFolder(folder)
    if ('pid' in lock) {
      throw new UserError(`${basename(folder)} is still running, in process ${lock.pid}`, {
        suggestion: `Wait for it to finish, or stop it and then resume. If that process is not swimbench, delete ${lock.path}`,
      })
    }
    this.#locks.set(resolve(folder), lock)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const lock of this.#locks.values()) await lock[Symbol.asyncDispose]()
    await this.#command[Symbol.asyncDispose]()
  }

  async #restore(kind: MeasurementKind, folder: string): Promise<void> {
    await this.lock(folder)
    const id = basename(resolve(folder))
    const stored = (await storedInvocation(folder)) ?? refuseOtherRelease(id)
    this.resumed = { folder, ...stored }
    const missing = missingCredentials(this.resumed, this)
    if (missing.names.length > 0) {
      const given = this.args.length > 0 || Object.keys(this.invocation.input).length > 0
      refuse(
        `${id} cannot be resumed without ${missing.names.join(' and ')}, because credentials are not stored`,
        `${given ? 'Add this' : `Run swimbench ${kind.command} --resume ${id} with this`}, and fill in the credentials: ${missing.words.map(shellWord).join(' ')}`,
      )
    }
    if (this.args.length === 0) this.args = this.resumed.args
    this.input = { ...this.resumed.input, ...this.input }
  }
}

function withoutPerCall(input: Input): Input {
  return Object.fromEntries(Object.entries(input).filter(([name]) => !PER_CALL_OPTIONS.has(name)))
}

/** The stored arguments and options that had credentials and were not repeated: their names, and their stored form. */
function missingCredentials(
  stored: Invocation,
  given: Invocation,
): { readonly names: string[]; readonly words: string[] } {
  const args = given.args.length === 0 && isMasked(stored.args) ? stored.args : []
  const flags = Object.entries(stored.input)
    .filter(([name, value]) => isMasked(value) && !(name in given.input))
    .map(([name, value]) => ({ flag: `--${flagName(name)}`, values: [value].flat().map(String) }))
  return {
    names: [...(args.length > 0 ? ['its arguments'] : []), ...flags.map(({ flag }) => flag)],
    words: [...args, ...flags.flatMap(({ flag, values }) => values.flatMap((one) => [flag, one]))],
  }
}
