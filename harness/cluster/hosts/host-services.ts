/** Implements the services that the harness calls on a remote host. */

import { createSocket, type Socket } from 'node:dgram'
import { once } from 'node:events'
import { existsSync } from 'node:fs'
import { chmod } from 'node:fs/promises'
import { findPackageJSON } from 'node:module'
import { networkInterfaces } from 'node:os'
import { dirname, join } from 'node:path'
import { type RunningCommand, startCommand } from '../../machine/command.ts'
import type { DoctorCheck } from '../../machine/doctor/doctor-check.ts'
import { examine, thisMachine } from '../../machine/doctor/examine.ts'
import { readEnvironment } from '../../machine/environment.ts'
import { messageOf } from '../../machine/errors.ts'
import { temporaryFolder } from '../../machine/files/temporary-folder.ts'
import { userCache } from '../../machine/files/user-cache.ts'
import { writeWhole } from '../../machine/files/write.ts'
import { takePorts } from '../../machine/ports.ts'
import {
  ProcessSampler,
  type ProcessUsage,
  readTicksPerSecond,
} from '../../machine/process-sampler.ts'
import type { Request, SwitchProcessOptions } from '../../network/messages.ts'
import { SwitchProcess } from '../../network/switch-process.ts'
import { examineImplementations } from '../../subjects/examine.ts'
import { LogBudget } from '../members/log-budget.ts'
import type { Program } from '../members/member-process.ts'
import { ForwardedPorts } from './forwarding.ts'
import type { HostAddress, HostServices, Introduction } from './messages.ts'
import type { Outbox } from './outbox.ts'

const ECHO_ATTEMPTS = 5
const ECHO_RETRY_MS = 200

export class HostServiceHandler implements HostServices, AsyncDisposable {
  readonly #outbox: Outbox
  readonly #ports: ForwardedPorts
  /** The processes that were started, by the id that the harness gave each. */
  readonly #commands = new Map<number, RunningCommand>()
  /** A temporary folder that only this user can access. */
  #scratch: ReturnType<typeof temporaryFolder> | undefined
  #sampler: ProcessSampler | undefined
  #echo: Socket | undefined
  #switch: SwitchProcess | undefined
  /** Resolves when all packet records have been sent to the harness. */
  #packetsRelayed: Promise<void> | undefined

  constructor(outbox: Outbox) {
    this.#outbox = outbox
    this.#ports = new ForwardedPorts(outbox)
  }

  async introduce(): Promise<Introduction> {
    return {
      environment: await readEnvironment(),
      addresses: ownAddresses(),
      program: dirname(findPackageJSON(import.meta.url) ?? ''),
      node: process.execPath,
    }
  }

  nowNs(): number {
    return Number(process.hrtime.bigint())
  }

  findProgram(digest: string): string | null {
    const place = join(userCache(), `host-${digest}`)
    return existsSync(place) ? place : null
  }

  async examine(): Promise<DoctorCheck[]> {
    return [...(await examine()), ...(await examineImplementations(thisMachine()))]
  }

  takePorts(address: string, basePort: number | null, count: number): Promise<number[]> {
    return takePorts(address, basePort ?? undefined, count)
  }

  async openEcho(address: string, port: number): Promise<void> {
    const echo = createSocket('udp4')
    // A failed send is ignored here: the other host gets no reply, and reports that.
    echo.on('message', (data, from) => echo.send(data, from.port, from.address, () => {}))
    this.#echo = echo
    echo.bind({ address, port })
    await once(echo, 'listening')
  }

  closeEcho(): void {
    this.#echo?.close()
  }

  async reaches(address: string, port: number): Promise<boolean> {
    const socket = createSocket('udp4')
    const { promise, resolve } = Promise.withResolvers<boolean>()
    socket.once('message', () => resolve(true))
    // A closed port or a missing route counts as no reply.
    socket.on('error', () => {})
    let attempts = 0
    const attempt = () => {
      if (attempts++ === ECHO_ATTEMPTS) resolve(false)
      else socket.send('?', port, address, () => {})
    }
    attempt()
    const retryTimer = setInterval(attempt, ECHO_RETRY_MS)
    try {
      return await promise
    } finally {
      clearInterval(retryTimer)
      socket.close()
    }
  }

  async keepFile(name: string, content: string, isProgram: boolean): Promise<string> {
    this.#scratch ??= temporaryFolder()
    const { path: folder } = await this.#scratch
    await writeWhole(folder, name, Buffer.from(content, 'base64'))
    const path = join(folder, name)
    if (isProgram) await chmod(path, 0o700)
    return path
  }

  forward(port: number): Promise<number> {
    return this.#ports.open(port)
  }

  answer(connection: number, data: string | null): void {
    this.#ports.answer(connection, data)
  }

  async start(number: number, program: Program, environment: Record<string, string>) {
    const { file, args, ...place } = program
    const command = await startCommand(file, args, {
      ...place,
      environment,
      stdin: 'pipe',
      wholeTree: true,
      memoryRole: 'member',
    })
    this.#commands.set(number, command)
    void this.#relayOutput(number, command)
    return command.pid
  }

  write(number: number, text: string): void {
    this.#commands.get(number)?.write(text)
  }

  endInput(number: number): void {
    this.#commands.get(number)?.stdin?.end()
  }

  signal(number: number, signal: NodeJS.Signals): number | null {
    const atNs = this.nowNs()
    return this.#commands.get(number)?.signal(signal) === true ? atNs : null
  }

  async beginWatch(): Promise<void> {
    const pids = () => [...this.#commands.values()].flatMap(({ exit, pid }) => (exit ? [] : pid))
    this.#sampler = new ProcessSampler(pids, await readTicksPerSecond())
    this.#sampler.start()
  }

  endWatch(): Record<number, ProcessUsage> {
    this.#sampler?.stop()
    const used = [...this.#commands.values()].flatMap(({ pid }) => {
      const usage = this.#sampler?.usageOf({ pid })
      return usage === undefined ? [] : [[pid, usage] as const]
    })
    return Object.fromEntries(used)
  }

  async openSwitch(number: number, options: SwitchProcessOptions): Promise<void> {
    this.#switch = await SwitchProcess.start(options)
    this.#switch.failed.catch((error) =>
      this.#outbox.send({ process: number, broken: messageOf(error) }),
    )
    this.#packetsRelayed = this.#relayPackets(number, this.#switch)
  }

  async askSwitch(request: Request): Promise<unknown> {
    return await this.#switch?.ask(request)
  }

  async forwardToSwitch(port: number, network: string): Promise<string> {
    return (await this.#switch?.forward(port, network)) ?? ''
  }

  async closeSwitch(): Promise<void> {
    await this.#switch?.[Symbol.asyncDispose]()
    await this.#packetsRelayed
  }

  /** Kills all processes and removes all temporary files. */
  async [Symbol.asyncDispose](): Promise<void> {
    for (const command of this.#commands.values()) command.signal('SIGKILL')
    await (await this.#scratch)?.[Symbol.asyncDispose]()
  }

  /** If the harness reads too slowly, the switch drops packet records and counts them. */
  async #relayPackets(number: number, { packets }: SwitchProcess): Promise<void> {
    for await (const piece of packets as AsyncIterable<Buffer>) {
      await this.#outbox.waitForRoom()
      this.#outbox.send({ process: number, packets: piece.toString('base64') })
    }
  }

  async #relayOutput(number: number, command: RunningCommand): Promise<void> {
    const budget = new LogBudget()
    command.readStderr((line) => {
      const stderr = budget.admit(line)
      if (stderr === undefined) return
      if (this.#outbox.isFull) budget.cut += 1
      else this.#outbox.send({ process: number, stderr })
    })
    for await (const line of command.lines()) this.#outbox.line(number, line, this.nowNs())
    const exit = await command.exited
    this.#outbox.end(number)
    const lastWords = await command.lastWords()
    this.#outbox.send({ process: number, exit, lastWords, cut: budget.cut })
  }
}

function ownAddresses(): HostAddress[] {
  return Object.values(networkInterfaces())
    .flatMap((of = []) => of)
    .filter(({ family, internal }) => family === 'IPv4' && !internal)
    .map(({ address, netmask }) => ({ address, network: networkOf(address, netmask) }))
}

function networkOf(address: string, netmask: string): string {
  const mask = netmask.split('.').map(Number)
  const first = address.split('.').map((byte, index) => Number(byte) & (mask[index] ?? 0))
  return `${first.join('.')}/${netmask}`
}
