/** Rewrites a text file of any size line by line. The file is replaced atomically. */
import { createReadStream, createWriteStream } from 'node:fs'
import { stat } from 'node:fs/promises'
import { pipeline } from 'node:stream/promises'
import { writeFailure } from './capture.ts'
import { finishFile, removeLeftovers, unfinishedPath } from './write.ts'

export async function rewriteLines(path: string, rewrite: (line: string) => string): Promise<void> {
  const unfinished = unfinishedPath(path)
  async function* rewritten(chunks: AsyncIterable<string>): AsyncGenerator<string> {
    let partial = ''
    for await (const chunk of chunks) {
      const lines = (partial + chunk).split('\n')
      partial = lines.pop() ?? ''
      yield lines.map((line) => `${rewrite(line)}\n`).join('')
    }
    yield rewrite(partial)
  }
  try {
    await pipeline(
      createReadStream(path, 'utf8'),
      rewritten,
      createWriteStream(unfinished, { flags: 'wx', mode: (await stat(path)).mode }),
    )
  } catch (error) {
    await removeLeftovers([unfinished])
    throw writeFailure(path, error)
  }
  await finishFile(unfinished, path)
}
