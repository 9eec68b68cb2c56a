/** The language runtime of a process, which decides how it is profiled. */

import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { ElfFile } from '../machine/elf-file.ts'
import { executableOf, readText } from '../machine/process-info.ts'
import { isGoBinary } from './symbols/go-table.ts'

const EXECUTABLE = /^(?:node|nodejs)(?:-?\d[\w.]*)?(?: \(deleted\))?$/

export function isNode(pid: number): boolean {
  if (!EXECUTABLE.test(executableOf(pid) ?? '')) return false
  // Inspects the executable's contents, because a program in another language may well be named `node` too.
  using elf = ElfFile.open(`/proc/${pid}/exe`)
  return elf === undefined || isNodeBinary(elf)
}

export function isNodeBinary(elf: ElfFile): boolean {
  const names = elf.section('.dynstr')
  return names.includes('napi_module_register\0') || names.includes('libnode.')
}

export type Runtime = 'node' | 'jvm' | 'go' | 'python' | 'native'

export function runtimeOf(pid: number): Runtime {
  if (isNode(pid)) return 'node'
  if (readText(`/proc/${pid}/maps`).includes('/libjvm.so')) return 'jvm'
  if (/^python[\d.]*\w?(?: \(deleted\))?$/.test(executableOf(pid) ?? '')) return 'python'
  using elf = ElfFile.open(`/proc/${pid}/exe`)
  return elf !== undefined && isGoBinary(elf) ? 'go' : 'native'
}

/** The path of a file in the /tmp of a running process, which may be a private one. */
export function inTmpOf(pid: number, name: string): string {
  const folder = join(`/proc/${pid}/root`, 'tmp')
  return join(existsSync(folder) ? folder : '/tmp', name)
}
