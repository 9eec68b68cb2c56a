/** Refuses what this machine cannot do, before anything is built or started. */
import { UserError } from './errors.ts'
import { hasProc } from './process-info.ts'

/** How to get Linux on another system. */
export function linuxAdvice(platform: NodeJS.Platform): string {
  return platform === 'win32'
    ? 'Run swimbench in WSL 2 (wsl --install), or in a Linux virtual machine.'
    : 'Run swimbench in a Linux container or virtual machine, such as one of Docker or Lima.'
}

/** For features that read or trace processes through Linux's own interfaces. `feature` begins the error's sentence. */
export function requireLinux(feature: string): void {
  if (hasProc()) return
  throw new UserError(`${feature} needs Linux's /proc, which this machine does not have`, {
    suggestion:
      process.platform === 'linux'
        ? 'Mount it: mount -t proc proc /proc'
        : linuxAdvice(process.platform),
  })
}

/** For features that need signals, a shell or Unix tools, which every system but Windows has. */
export function refuseOnWindows(feature: string): void {
  if (process.platform !== 'win32') return
  throw new UserError(`${feature} needs POSIX signals and a shell, which Windows does not have`, {
    suggestion: linuxAdvice('win32'),
  })
}
