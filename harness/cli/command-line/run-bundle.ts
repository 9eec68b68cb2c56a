/**
 * Runs a command's bundle (see packaging/bundle-commands.ts) with a code cache of its own. Node's compile cache has
 * only a module's top level. This one is saved after the command has started, so it has the functions that it called.
 */
import { compileCache } from '../../machine/files/user-cache.ts'

// Importing a built-in module would evaluate all of its lazy exports.
const { readFileSync } = process.getBuiltinModule('node:fs')
const { createRequire } = process.getBuiltinModule('node:module')
const { join } = process.getBuiltinModule('node:path')
const { Script } = process.getBuiltinModule('node:vm')
const { crc32 } = process.getBuiltinModule('node:zlib')

/** Before start.ts sets a V8 flag, which would make the cache unusable at the next start. */
const SAVE_AFTER_MS = 900

export function runBundle(command: string): void {
  const folder = join(import.meta.dirname, '../bundles')
  const filename = join(folder, command === 'explain' ? 'explain.cjs' : 'run.cjs')
  const source = readFileSync(filename)
  const name = `${command}-${crc32(filename + process.version)}`
  // V8 checks only the length of the source, and does not detect a damaged cache.
  const checksumOf = (code: Buffer): number => crc32(code, crc32(source))
  const isCached = !process.env['NODE_DISABLE_COMPILE_CACHE']
  const cachedData = isCached ? readCache(name, checksumOf) : undefined
  const code = `(function (require, __dirname) {${source.toString()}\n})`
  const script = new Script(code, { filename, ...(cachedData && { cachedData }) })
  if (isCached && script.cachedDataRejected !== false) {
    const save = async () => {
      clearTimeout(timer)
      process.off('beforeExit', save)
      // A command that failed may not have reached its usual work.
      if (process.exitCode) return
      const data = script.createCachedData()
      const checksum = Buffer.from(Uint32Array.of(checksumOf(data)).buffer)
      const { writeWhole } = await import('../../machine/files/write.ts')
      // An unwritable folder only disables the cache.
      await writeWhole(compileCache(), name, Buffer.concat([checksum, data])).catch(() => {})
    }
    const timer = setTimeout(save, SAVE_AFTER_MS).unref()
    process.on('beforeExit', save)
  }
  script.runInThisContext()(createRequire(filename), folder)
}

function readCache(name: string, checksumOf: (code: Buffer) => number): Buffer | undefined {
  try {
    const file = readFileSync(join(compileCache(), name))
    return file.readUInt32LE(0) === checksumOf(file.subarray(4)) ? file.subarray(4) : undefined
  } catch {
    return undefined
  }
}
