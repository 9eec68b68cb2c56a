/**
 * Preloaded with `--import`, this makes Node on Linux report the platform in EMULATED_PLATFORM. For macOS it hides /proc
 * and /sys, and has `ps` print CPU time in hundredths of a second. For Windows it refuses process groups and the signals
 * that Windows lacks, as Node does there.
 */
import childProcess from 'node:child_process'
import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import os from 'node:os'
import { fileURLToPath } from 'node:url'

// esbuild chooses its binary by the platform.
process.env['ESBUILD_BINARY_PATH'] ??= fileURLToPath(
  import.meta.resolve(`@esbuild/${process.platform}-${process.arch}/bin/esbuild`),
)
const platform = process.env['EMULATED_PLATFORM']
Object.defineProperty(process, 'platform', { value: platform })
os.platform = () => platform as NodeJS.Platform

/** Replaces the last column of Linux's `ps`, which has whole seconds, by the ticks in /proc. */
const MACOS_PS = `ps "$@" | awk 'NR > 1 {
  file = "/proc/" $2 "/stat"; getline stat < file; sub(/.*\\) /, "", stat); split(stat, field, " ")
  ticks = field[12] + field[13]; $6 = sprintf("%d:%05.2f", ticks / 6000, ticks % 6000 / 100)
} 1'`

if (platform === 'darwin') {
  const hidden = (path) =>
    typeof path === 'string' ? path.replace(/^\/(?:proc|sys)\b/, '/absent$&') : path
  for (const module of [fs, fs.promises]) {
    for (const [name, real] of Object.entries(module)) {
      if (!/^(?:access|exists|open|read(?:File|dir|link)|l?stat|writeFile)(?:Sync)?$/.test(name))
        continue
      module[name] = Object.assign((path, ...rest) => real(hidden(path), ...rest), real)
    }
  }
  const { spawn } = childProcess
  childProcess.spawn = (file, args, options) =>
    file === 'ps' && args[1]?.endsWith(',time')
      ? spawn('sh', ['-c', MACOS_PS, 'sh', ...args], options)
      : spawn(file, args, options)
}
syncBuiltinESMExports()

if (platform === 'win32') {
  const kill = process.kill.bind(process)
  process.kill = (pid, signal) => {
    if (pid < 0) throw Object.assign(new Error('kill ESRCH'), { code: 'ESRCH' })
    if (signal === 'SIGSTOP' || signal === 'SIGCONT') throw new TypeError('Unknown signal')
    return kill(pid, signal)
  }
}
