/** Makes `process.exit` throw, because test files share a process that none of them may end. */
import { isMainThread } from 'node:worker_threads'

if (isMainThread) {
  process.exit = (exitCode) => {
    throw new Error(`a test called process.exit(${exitCode ?? ''})`)
  }
}

// Tests share the machine and use timeouts of milliseconds, so their serial runs would often be short of CPU.
process.env['SWIMBENCH_CPU_CHECK'] ??= 'off'
