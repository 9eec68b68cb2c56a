/**
 * Parses the header lines that the harness adds to bpftrace and perf captures. They hold information that the tools do
 * not print:
 *
 *     # swimbench bpftrace 2 clock=boot       the capture's format and its clock
 *     # calls 0=read 1=write                  the names of calls that the tool prints as numbers
 *     # fd 4022 17 UDP:[127.0.0.1:9000]       a descriptor that a process had open when the capture began
 */

import { tableMatching } from './syscall-names.ts'

const CALL = /^(\d+)=([a-z_]\w*)$/
const DESCRIPTOR = /^# fd (\d+) (\d+) (.+)$/
const CALLS_MAX = 1024
const DESCRIPTORS_MAX = 65_536

export class CaptureHeader {
  readonly #names = new Map<string, string>()
  readonly #descriptors = new Map<string, string>()
  readonly #pids = new Set<string>()

  /** Parses a line that begins with `#`. Returns false if it is not a valid header line. */
  take(line: string): boolean {
    if (line.startsWith('# calls ')) return this.#takeCalls(line)
    if (line.startsWith('# fd ')) return this.#takeDescriptor(line)
    return line.startsWith('# swimbench ')
  }

  /**
   * A call missing from the header is looked up in the architecture table that fits the listed calls, or named
   * `syscall_999`.
   */
  nameOf(number: string): string {
    const listed = this.#names.get(number)
    if (listed !== undefined) return listed
    const name = tableMatching(this.#names)?.get(Number(number))
    if (name !== undefined) this.#names.set(number, name)
    return name ?? `syscall_${number}`
  }

  /** The pid if the header lists descriptors for exactly one process, otherwise undefined. */
  get onlyPid(): string | undefined {
    return this.#pids.size === 1 ? [...this.#pids][0] : undefined
  }

  /** Returns an empty string if the header does not list the descriptor. */
  descriptorOf(pid: string, fd: number): string {
    return this.#descriptors.get(`${pid} ${fd}`) ?? ''
  }

  /** Forgets a closed descriptor, because its number may be reused. */
  forget(pid: string, fd: number): void {
    this.#descriptors.delete(`${pid} ${fd}`)
  }

  #takeCalls(line: string): boolean {
    const calls = line.split(' ').slice(2)
    const numbered = calls.map((call) => CALL.exec(call))
    if (this.#names.size + calls.length > CALLS_MAX) return false
    for (const [, number = '', name = ''] of numbered.filter((one) => one !== null)) {
      this.#names.set(number, name)
    }
    return numbered.every((one) => one !== null)
  }

  #takeDescriptor(line: string): boolean {
    const [, pid = '', fd = '', description = ''] = DESCRIPTOR.exec(line) ?? []
    if (pid === '' || this.#descriptors.size >= DESCRIPTORS_MAX) return false
    this.#descriptors.set(`${pid} ${fd}`, description)
    this.#pids.add(pid)
    return true
  }
}
