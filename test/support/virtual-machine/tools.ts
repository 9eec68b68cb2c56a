/** Valgrind, strace and perf, as far as the harness can see them. */
import { readFileSync, writeFileSync } from 'node:fs'
import { resolve } from 'node:path'
import type { VirtualProcess } from './process.ts'

const fixture = (name: string): string =>
  readFileSync(resolve(import.meta.dirname, '../../fixtures', name), 'utf8')

const PERF_STAT = [
  '12.50,msec,task-clock,12500000,100.00,0.001,CPUs utilized',
  '200,,context-switches,12500000,100.00,16.000,K/sec',
  '0,,cpu-migrations,12500000,100.00,0.000,/sec',
  '3,,page-faults,12500000,100.00,240.000,/sec',
]

/** Counts the instructions of the program that it runs. */
export class Valgrind {
  /** The reason why vgdb fails from now on. */
  defect: string | undefined
  readonly #program: VirtualProcess
  readonly #dumpPath: string
  #dumps = 0
  #dumped = 0

  constructor(program: VirtualProcess) {
    const pathOf = (option: string) => program.option(option)?.replace('%p', `${program.pid}`) ?? ''
    this.#program = program
    this.#dumpPath = pathOf('--callgrind-out-file')
    writeFileSync(pathOf('--log-file'), '')
  }

  /** Returns the path of the dump, if the command asked for one. */
  answer(vgdb: VirtualProcess): string | undefined {
    if (this.defect !== undefined || !this.#program.isRunning) {
      vgdb.fail(this.defect ?? 'vgdb error: no FIFO found matching the pid')
      return undefined
    }
    vgdb.exit(0)
    return vgdb.words.includes('dump') ? this.#dump() : undefined
  }

  #dump(): string {
    const { instructions } = this.#program.used
    const count = Math.round(instructions - this.#dumped)
    const path = `${this.#dumpPath}.${++this.#dumps}`
    this.#dumped = instructions
    const lines = ['events: Ir sysCount', 'ob=member', 'fl=member.c', 'fn=handle_packet']
    writeFileSync(path, [...lines, `1 ${count} 0`, `totals: ${count} 0`, ''].join('\n'))
    return path
  }
}

/** Attaches to its targets, and writes a small capture when it is interrupted. */
export function runTracer(tool: VirtualProcess, targets: readonly VirtualProcess[]): void {
  const path = tool.option('-o')
  if (path === undefined) {
    const input = tool.option('--input')
    if (input !== undefined && readFileSync(input).length > 0)
      tool.print(fixture('samples/perf-script.txt'))
    tool.exit(0)
    return
  }
  writeFileSync(path, '')
  const attachedAtS = Date.now() / 1000
  for (const target of targets) target.tracerPid = tool.pid
  const call = `${(attachedAtS + 0.5).toFixed(6)} sendto(3, "ping", 4, 0, NULL, 0) = 4 <0.000012>`
  const straceLines = tool.words.includes('-c') ? [fixture('saved/summary.strace')] : [call]
  tool.onSignal = () => {
    writeFileSync(path, `${(tool.words[0] === 'strace' ? straceLines : PERF_STAT).join('\n')}\n`)
    tool.exit(0)
  }
}
