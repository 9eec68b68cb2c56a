/** An adapter's `prepare` may build, so that of a commit runs in a process of its own, which is confined like the commit's build. */
import { extname } from 'node:path'
import { createInterface } from 'node:readline'
import type { Readable } from 'node:stream'
import { fileURLToPath } from 'node:url'
import { startCommand, stderrSummary } from '../../machine/command.ts'
import { denialIn } from '../../machine/confinement/denied-write.ts'
import type { Prepared, PrepareRequest } from '../adapter.ts'

export type PrepareMessage = { readonly note: string } | { readonly prepared: Prepared | undefined }

const ENTRY = fileURLToPath(
  new URL(`./prepare-process${extname(import.meta.url)}`, import.meta.url),
)

/** `paths` are the adapter's file, and the path at which it runs. The caller checks the result. */
export async function prepareConfined(
  paths: readonly [string, string],
  cwd: string,
  { note, ...request }: PrepareRequest,
): Promise<Prepared> {
  const args = [ENTRY, ...paths, JSON.stringify(request)]
  const options = { cwd, pipes: 1, runsAs: 'build' } as const
  await using child = await startCommand(process.execPath, args, options)
  child.stdout.resume()
  for await (const line of createInterface({ input: child.pipes[0] as Readable })) {
    const message: PrepareMessage = JSON.parse(line)
    if ('note' in message) note(message.note)
    else return message.prepared as Prepared
  }
  await child.exited
  const denial = denialIn(await child.lastWords(), cwd)
  throw new Error(
    denial
      ? `${denial.reason}. ${denial.remedy}`
      : stderrSummary(child) || 'its promise never resolves',
  )
}
