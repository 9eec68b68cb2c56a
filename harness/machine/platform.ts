/** Refuses what cannot work on this operating system, before anything is built or started. */
import { UserError } from './errors.ts'
import { readText } from './process-info.ts'

const NAMES: Partial<Record<NodeJS.Platform, string>> = { darwin: 'macOS', win32: 'Windows' }

/** Whether processes and their sockets can be read from /proc, as on Linux. */
export function hasProc(): boolean {
  return readText('/proc/self/status') !== ''
}

/** How to get Linux on another system. */
export function linuxAdvice(platform: NodeJS.Platform): string {
  return platform === 'win32'
    ? 'Run swimbench in WSL 2 (wsl --install), or in a Linux virtual machine.'
    : 'Run swimbench in a Linux virtual machine, such as one of Lima or Multipass.'
}

/** `feature` is the subject of the sentence "… needs Linux". */
export function requireLinux(feature: string): void {
  const { platform } = process
  if (platform === 'linux') return
  throw new UserError(`${feature} needs Linux, and this is ${NAMES[platform] ?? platform}`, {
    suggestion: linuxAdvice(platform),
  })
}

/** For features that need signals, a shell or Unix tools, which macOS has too. */
export function refuseOnWindows(feature: string): void {
  if (process.platform !== 'win32') return
  throw new UserError(`${feature} does not work on Windows`, { suggestion: linuxAdvice('win32') })
}
