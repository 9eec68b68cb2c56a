/**
 * Performs the most frequent file operations at once. Virtual time stands still during each, so every one would otherwise
 * cost a round trip through the thread pool, which is most of a run's time on a busy machine. The files are real.
 */
import fs from 'node:fs'
import promises from 'node:fs/promises'
import { Transform } from 'node:stream'
import zlib from 'node:zlib'
import { replaceProperty } from '../replace-property.ts'

const PROMISED = 'lstat mkdir mkdtemp readdir readFile realpath rename rm stat writeFile'.split(' ')
/** Streams use these. */
const WITH_CALLBACK = 'close open write writev'.split(' ')

export function makeFilesSynchronous(): Disposable {
  const replaced = new DisposableStack()
  const replace = (target: object, key: string, value: unknown) =>
    replaced.use(replaceProperty(target, key, value))
  const perform = async (name: string, args: unknown[]) => Reflect.get(fs, `${name}Sync`)(...args)
  for (const name of PROMISED) replace(promises, name, (...args: unknown[]) => perform(name, args))
  for (const name of WITH_CALLBACK) {
    replace(fs, name, (...args: unknown[]) => {
      const done = args.pop() as (error: unknown, result?: unknown, data?: unknown) => void
      perform(name, args).then((result) => done(null, result, args[1]), done)
    })
  }
  const { open } = promises
  replace(promises, 'open', async (path: string, flags: string | number) =>
    flags === 'wx' ? newFile(path) : await open(path, flags),
  )
  replace(zlib, 'createGzip', () => transformWhole(zlib.gzipSync))
  replace(zlib, 'createGunzip', () => transformWhole(zlib.gunzipSync))
  return replaced
}

function newFile(path: string): Pick<promises.FileHandle, 'sync' | 'close'> {
  const descriptor = fs.openSync(path, 'wx')
  const file = {
    writeFile: async (content: string | Uint8Array) => fs.writeFileSync(descriptor, content),
    sync: async () => {},
    close: async () => fs.closeSync(descriptor),
  }
  return file
}

function transformWhole(convert: (whole: Buffer) => Buffer): Transform {
  const chunks: Buffer[] = []
  return new Transform({
    transform(chunk, _, done) {
      chunks.push(chunk)
      done()
    },
    flush: (done) => done(null, convert(Buffer.concat(chunks))),
  })
}
