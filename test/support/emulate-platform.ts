/**
 * Preloaded with `--import`, this makes Node on Linux report the platform in EMULATED_PLATFORM. For Windows it also
 * refuses process groups and the signals that Windows lacks, as Node does there.
 */
import { syncBuiltinESMExports } from 'node:module'
import os from 'node:os'

const platform = process.env['EMULATED_PLATFORM']
Object.defineProperty(process, 'platform', { value: platform })
os.platform = () => platform as NodeJS.Platform
syncBuiltinESMExports()

if (platform === 'win32') {
  const kill = process.kill.bind(process)
  process.kill = (pid, signal) => {
    if (pid < 0) throw Object.assign(new Error('kill ESRCH'), { code: 'ESRCH' })
    if (signal === 'SIGSTOP' || signal === 'SIGCONT') throw new TypeError('Unknown signal')
    return kill(pid, signal)
  }
}
