/**
 * A separate process that cleans up after the one that started it, however that one ends. It kills every process
 * that inherited a marker variable, and those announced on stdin (one `ProcessInfo` per line) with their
 * descendants, which may have cleared their environment. Stopped processes are killed too.
 */
import { createInterface } from 'node:readline'
import { setTimeout as sleep } from 'node:timers/promises'
import {
  descendantsOf,
  isRunning,
  killProcess,
  listPids,
  type ProcessInfo,
  readProcess,
  readVariable,
} from './process-info.ts'

/** A process that was just being started appears a little later. */
const SCANS = 4
const SCAN_EVERY_MS = 100

const [name = '', value = ''] = (process.argv[2] ?? '').split('=')

// A signal sent to all processes must end the guarded one first.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(signal, () => {})

const announced = new Map<number, ProcessInfo>()
// Stdin closes when the guarded process ends.
for await (const line of createInterface({ input: process.stdin })) {
  if (!line.endsWith('}')) continue
  const one = JSON.parse(line) as ProcessInfo
  announced.set(one.pid, one)
}
const running = [...announced.values()].filter(isRunning)
for (const one of [...running, ...running.flatMap(({ pid }) => descendantsOf(pid))])
  killProcess(one)
for (let scan = 0; scan < SCANS; scan++) {
  const marked = listPids().filter((pid) => readVariable(pid, name) === value)
  for (const one of marked.flatMap((pid) => readProcess(pid) ?? [])) killProcess(one)
  await sleep(SCAN_EVERY_MS)
}
