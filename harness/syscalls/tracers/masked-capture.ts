/** A tracer prints more than may be stored, so it writes to a temporary folder, which outlasts not even a killed command. */
import { basename, dirname, join } from 'node:path'
import { copyFiles } from '../../machine/files/cached-folder.ts'
import { rewriteLines } from '../../machine/files/rewrite-lines.ts'
import { temporaryFolder } from '../../machine/files/temporary-folder.ts'
import { createPrivate } from '../../machine/files/write.ts'
import { type AttachedCommand, attachCommand } from '../../machine/tools/attached-command.ts'
import type { Attachment, AttachOptions } from '../../machine/tools/tool.ts'

/** Attaches the command that writes to `rawPath`. When it has stopped, its lines go through `mask` to the capture. */
export async function attachMasked(
  commandFor: (rawPath: string) => AttachedCommand,
  mask: (line: string) => string,
  options: AttachOptions,
): Promise<Attachment> {
  await using resources = new AsyncDisposableStack()
  const folder = resources.use(await temporaryFolder())
  const name = basename(options.capturePath)
  const rawPath = join(folder.path, name)
  // The capture gets this file's permissions, and its datagrams may be secret.
  await createPrivate(rawPath)
  const convert = async (): Promise<readonly string[]> => {
    await using _removed = folder
    await rewriteLines(rawPath, mask)
    await copyFiles(folder.path, dirname(options.capturePath), [name])
    return []
  }
  const command = { ...commandFor(rawPath), convert }
  const attachment = await attachCommand(command, { ...options, capturePath: rawPath })
  resources.move()
  return attachment
}
