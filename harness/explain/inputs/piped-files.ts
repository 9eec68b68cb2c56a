/**
 * Copies piped input, as in `journalctl -u consul | swimbench explain -`, to temporary files, because it is read more
 * than once. The files last until the command ends.
 */

import { constants, existsSync, openSync, statSync } from 'node:fs'
import { Socket } from 'node:net'
import { join } from 'node:path'
import { addAbortSignal, type Readable } from 'node:stream'
import { INTERRUPTED_EXIT_CODE } from '../../machine/errors.ts'
import { Capture } from '../../machine/files/capture.ts'
import { listenForInterruption } from '../../machine/interruption.ts'
import { refuse } from '../../machine/option.ts'

export type PipedFiles = AsyncDisposable & {
  /** The given names, with each pipe replaced by the file that holds its data. */
  readonly names: readonly string[]
}

export async function receivePiped(names: readonly string[]): Promise<PipedFiles> {
  const pipes = names.map(pipeOf)
  if (pipes.every((pipe) => pipe === undefined)) return { names, async [Symbol.asyncDispose]() {} }
  const missing = names.find((name, index) => pipes[index] === undefined && !existsSync(name))
  if (missing !== undefined) refuse(`there is no file ${missing}`)
  // Loaded only here, because it would slow every start of `explain`.
  const { temporaryFolder } = await import('../../machine/files/temporary-folder.ts')
  await using resources = new AsyncDisposableStack()
  const folder = resources.use(await temporaryFolder())
  let isReceived = false
  // Ctrl-C ends an endless input, such as journalctl -f, and the command continues with the data so far.
  const { signal } = resources.use(
    listenForInterruption(() => {
      if (isReceived) process.exit(INTERRUPTED_EXIT_CODE)
    }),
  )
  const copyFailed = new AbortController()
  const stopSignal = AbortSignal.any([signal, copyFailed.signal])
  const copies = names.map(async (name, index) => {
    const pipe = pipes[index]
    if (pipe === undefined) return name
    const path = join(folder.path, name === '-' ? 'stdin' : `pipe-${index + 1}`)
    await receive(pipe(), path, stopSignal)
    return path
  })
  const files = await Promise.all(copies).catch((error: unknown) => {
    copyFailed.abort()
    throw error
  })
  isReceived = true
  const ownedResources = resources.move()
  return { names: files, [Symbol.asyncDispose]: () => ownedResources.disposeAsync() }
}

function pipeOf(name: string): (() => Readable) | undefined {
  const stats = existsSync(name) ? statSync(name) : undefined
  if (name === '-' || (name === '/dev/stdin' && !stats?.isFile())) return () => process.stdin
  if (!stats?.isFIFO()) return undefined
  // A blocking open of a pipe without a writer would hang the process, and signals could not end it.
  const flags = constants.O_RDONLY | constants.O_NONBLOCK
  return () => new Socket({ fd: openSync(name, flags), readable: true, writable: false })
}

async function receive(pipe: Readable, path: string, signal: AbortSignal): Promise<void> {
  await using copy = new Capture(path)
  try {
    for await (const chunk of addAbortSignal(signal, pipe)) await copy.write(chunk)
  } catch (error) {
    if (!signal.aborted) throw error
  }
}
