/** Something that a quoted command has shown. It is kept in the user's cache, by working directory and command, for later commands. */
import { createHash } from 'node:crypto'
import { join } from 'node:path'
import { userCache } from '../machine/files/user-cache.ts'
import { removeLeftovers, writeWhole } from '../machine/files/write.ts'
import { readText } from '../machine/process-info.ts'

export class CommandNote {
  readonly #folder: string
  readonly #name: string
  #text: string

  constructor(topic: 'first-seeds' | 'silent-commands' | 'loopback-commands', command: string) {
    this.#folder = join(userCache(), topic)
    this.#name = createHash('sha256').update(`${process.cwd()}\0${command}`).digest('hex')
    this.#text = readText(join(this.#folder, this.#name))
  }

  /** Empty if there is no note. */
  get text(): string {
    return this.#text
  }

  /** An empty text removes the note. It never throws, because a later command can find out again. */
  async keep(text: string): Promise<void> {
    if (text === this.#text) return
    this.#text = text
    const written =
      text === ''
        ? removeLeftovers([join(this.#folder, this.#name)])
        : writeWhole(this.#folder, this.#name, text)
    await written.catch(() => {})
  }
}
