/** /proc and /sys of an idle machine with four cores, on which only the virtual processes run. */
import fs from 'node:fs'
import os from 'node:os'
import { resolve } from 'node:path'
import { replaceProperty } from '../replace-property.ts'
import type { VirtualProcess } from './process.ts'

type Processes = ReadonlyMap<number, VirtualProcess>

const CORES = 4
const MEMORY_KIB = 16 * 2 ** 20
const MACHINE_FILES: Readonly<Record<string, string>> = {
  '/proc/meminfo': `MemTotal: ${MEMORY_KIB} kB\nMemAvailable: ${MEMORY_KIB} kB\n`,
  '/proc/loadavg': '0.00 0.00 0.00 1/100 1\n',
  '/proc/stat': 'cpu  1 0 0 0 0 0 0 0 0 0\n',
}
/** Locks on folders name this process by these files. */
const OWN_FILE = new RegExp(`^/proc/(?:self|${process.pid})/(?:stat|status|ns/pid)$|boot_id$`)

export function replaceProcFiles(processes: Processes): Disposable {
  const replaced = new DisposableStack()
  const intercept = (target: object, key: string, answer: (path: string) => unknown): void => {
    const real = Reflect.get(target, key)
    const replacement = (path: unknown, ...rest: unknown[]) => {
      if (typeof path !== 'string' || !/^\/(?:proc|sys)\b/.test(path) || OWN_FILE.test(path))
        return real(path, ...rest)
      const value = answer(path)
      if (value === undefined) throw MISSING
      return value
    }
    replaced.use(replaceProperty(target, key, replacement))
  }
  const ofProcess = <T>(answer: (one: VirtualProcess, name: string) => T) => {
    return (path: string): T | undefined => {
      const [, pid, name = ''] = /^\/proc\/(\d+)\/(?:task\/\d+\/)?(.+)$/.exec(path) ?? []
      const one = processes.get(Number(pid))
      return one?.isRunning ? answer(one, name) : undefined
    }
  }
  const [file, folder, link] = [ofProcess(fileOf), ofProcess(folderOf), ofProcess(linkOf)]
  intercept(fs, 'readFileSync', (path) => MACHINE_FILES[path] ?? file(path))
  intercept(fs, 'readdirSync', (path) =>
    path === '/proc' ? [...processes.keys()].map(String) : folder(path),
  )
  intercept(fs, 'readlinkSync', link)
  intercept(fs.realpathSync, 'native', link)
  replaced.use(replaceProperty(os, 'availableParallelism', () => CORES))
  replaced.use(replaceProperty(os, 'loadavg', () => [0, 0, 0]))
  replaced.use(replaceProperty(process, 'cpuUsage', () => ({ user: 0, system: 0 })))
  return replaced
}

const MISSING = Object.assign(new Error('ENOENT: no such file or directory'), { code: 'ENOENT' })

/** An instruction takes a nanosecond, and no process ever waits for a CPU. */
function fileOf({ pid, words, used, tracerPid }: VirtualProcess, name: string): string | undefined {
  switch (name) {
    case 'stat': {
      const ticks = Math.floor(used.instructions / 1e7)
      return `${pid} (program) S ${process.pid} ${pid} ${pid} 0 0 0 0 0 0 0 ${ticks} 0 0 0 20 0 1 0 1${' 0'.repeat(30)}`
    }
    case 'status':
      return `State:\tS\nTgid:\t${pid}\nTracerPid:\t${tracerPid}\nUid:\t0\nVmRSS:\t8192 kB\nRssAnon:\t4096 kB\n`
    case 'schedstat':
      return `${Math.round(used.instructions)} 0 ${used.receivedPackets + 1}`
    case 'cmdline':
      return words.join('\0')
    case 'comm':
      return 'program'
    case 'wchan':
      return 'do_poll'
    case 'net/dev':
      return `eth0: 0 ${used.receivedPackets} 0 0 0 0 0 0 ${used.sentBytes} ${used.sentPackets} 0 0 0 0 0 0\n`
    default:
      return undefined
  }
}

function folderOf({ pid }: VirtualProcess, name: string): string[] | undefined {
  return { task: [String(pid)], fd: ['3'] }[name]
}

function linkOf({ words: [file = ''], cwd }: VirtualProcess, name: string): string | undefined {
  if (name === 'fd/3' && file === 'perf') return 'anon_inode:[perf_event]'
  return { exe: resolve(cwd, file), cwd }[name]
}
