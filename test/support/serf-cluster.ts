/** Runs Serf members in a virtual network with a packet observer, and collects their logs. */
import { setTimeout as sleep } from 'node:timers/promises'
import type { AgentEvent } from '../../agent/contract.ts'
import type { Decoder } from '../../analysis/readers/decoders/decoder.ts'
import { MemberlistDecoder } from '../../analysis/readers/decoders/memberlist.ts'
import { RunObserver } from '../../harness/cluster/packets/run-observer.ts'
import { type RunningCommand, startCommand } from '../../harness/machine/command.ts'
import { thisMachine } from '../../harness/machine/doctor/examine.ts'
import { VirtualNetwork } from '../../harness/network/virtual-network.ts'
import type { VirtualHost } from '../../harness/network/virtual-switch.ts'
import { networkMissing } from './network-missing.ts'

/** The reason to skip tests that need a Serf cluster, with the remedy, or false. */
export async function serfMissing(): Promise<string | false> {
  const version = await thisMachine().run('serf', ['version'])
  return version === undefined
    ? 'serf is not installed: sudo apt-get install serf'
    : networkMissing()
}

export type SerfMember = {
  readonly name: string
  readonly address: string
  readonly command: RunningCommand
}
export type LogLine = { readonly member: SerfMember; readonly atNs: number; readonly text: string }

export class SerfCluster implements AsyncDisposable {
  readonly packetObserver: RunObserver
  readonly told: AgentEvent[] = []
  readonly log: LogLine[] = []
  readonly members: SerfMember[] = []
  readonly #hosts: VirtualHost[] = []
  readonly #flags: readonly string[]
  #network: VirtualNetwork | undefined

  private constructor(decoder: Decoder, flags: readonly string[]) {
    this.packetObserver = new RunObserver(decoder)
    this.#flags = flags
  }

  /** `profile`: one of Serf's, `lan`, `wan` or `local`. */
  static async start(
    count: number,
    profile: string,
    {
      decoder = new MemberlistDecoder(),
      key,
    }: { readonly decoder?: Decoder; readonly key?: Buffer } = {},
  ): Promise<SerfCluster> {
    const encryption = key === undefined ? [] : [`-encrypt=${key.toString('base64')}`]
    const cluster = new SerfCluster(decoder, [`-profile=${profile}`, ...encryption])
    cluster.#network = await VirtualNetwork.open({
      seed: 1,
      onPacket: (packet) => cluster.told.push(...cluster.packetObserver.take(packet)),
    })
    for (let number = 0; number < count; number++) {
      cluster.#hosts.push(await cluster.#network.addHost())
      await cluster.startMember(number)
    }
    return cluster
  }

  /** Starts a member, for the first time or again, and waits until it listens. */
  async startMember(number: number): Promise<void> {
    const host = this.#hosts[number] as VirtualHost
    const name = `member-${number + 1}`
    const seed = this.members.find((one) => one.name !== name && one.command.exit === undefined)
    const { file, args } = host.enter('serf', [
      ...['agent', `-node=${name}`, `-bind=${host.address}:7946`, '-rpc-addr=127.0.0.1:7373'],
      '-log-level=debug',
      ...this.#flags,
      ...(seed === undefined ? [] : [`-join=${seed.address}`]),
    ])
    const command = await startCommand(file, args, { bound: true })
    const member = { name, address: `${host.address}:7946`, command }
    this.members[number] = member
    const { promise, resolve } = Promise.withResolvers<void>()
    void this.#listen(member, resolve)
    await promise
  }

  /** Waits until `condition` holds; false when that takes too long. */
  async until(condition: () => boolean, timeoutMs = 180_000): Promise<boolean> {
    for (const endMs = Date.now() + timeoutMs; Date.now() < endMs; await sleep(20)) {
      if (condition()) return true
    }
    return condition()
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const { command } of this.members) command.signal('SIGKILL')
    await this.#network?.[Symbol.asyncDispose]()
  }

  async #listen(member: SerfMember, onReady: () => void): Promise<void> {
    for await (const text of member.command.lines()) {
      if (text.includes('Serf agent running')) onReady()
      this.log.push({ member, atNs: Number(process.hrtime.bigint()), text })
    }
    onReady()
  }
}
