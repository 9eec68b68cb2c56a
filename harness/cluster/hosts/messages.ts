/**
 * The JSON Lines protocol between the harness and its runner on a host. The harness calls services by name, and the
 * runner sends replies and notifications about its members. Timestamps are on the host's clock.
 */
import type { Environment } from '../../../analysis/records/environment.ts'
import type { Exit } from '../../machine/command.ts'
import type { Finding } from '../../machine/doctor/finding.ts'
import type { ProcessUsage } from '../../machine/process-sampler.ts'
import type { Request, SwitchProcessOptions } from '../../network/messages.ts'
import type { Program } from '../members/member-process.ts'

/** An IPv4 address of a host, and the network that it is in: `10.0.0.7`, `10.0.0.0/24`. */
export type HostAddress = { readonly address: string; readonly network: string }

export type Introduction = {
  readonly environment: Environment
  readonly addresses: readonly HostAddress[]
  /** The paths of swimbench and its Node binary on the host. */
  readonly program: string
  readonly node: string
}

/** The services that the harness can call on a host. */
export type HostServices = {
  introduce(): Promise<Introduction>
  nowNs(): number
  /** The path of the build with this digest. Null if it has not been copied to the host. */
  findProgram(digest: string): string | null
  examine(): Promise<Finding[]>
  /** See `takePorts`. With null, the host chooses the first port. */
  takePorts(address: string, basePort: number | null, count: number): Promise<number[]>
  /** Echoes datagrams at this address until `closeEcho`. */
  openEcho(address: string, port: number): Promise<void>
  closeEcho(): void
  /** Whether a datagram from the host to this address gets a reply. */
  reaches(address: string, port: number): Promise<boolean>
  /** Writes base64 content to a temporary file that only this user can read, and returns its path. */
  keepFile(name: string, content: string, isProgram: boolean): Promise<string>
  /** Returns a port on the host that is tunnelled to `port` on the harness's machine. */
  forward(port: number): Promise<number>
  /** Returns the process's id. */
  start(number: number, program: Program, environment: Record<string, string>): Promise<number>
  write(number: number, text: string): void
  endInput(number: number): void
  /** Returns when the signal was sent, or null if the process had already exited. */
  signal(number: number, signal: NodeJS.Signals): number | null
  beginWatch(): Promise<void>
  /** The resource usage of each process since `beginWatch`, by pid. */
  endWatch(): Record<number, ProcessUsage>
  /** Starts the host's virtual switch, if the host permits it. Its notifications carry `number`. */
  openSwitch(number: number, options: SwitchProcessOptions): Promise<void>
  /** See `VirtualSwitch.ask`. */
  askSwitch(request: Request): Promise<unknown>
  /** See `VirtualSwitch.forward`. */
  forwardToSwitch(port: number, network: string): Promise<string>
  /** Returns once all of the switch's packet records have been sent. */
  closeSwitch(): Promise<void>
  /** Writes base64 data to a tunnelled connection. Null closes it. */
  answer(connection: number, data: string | null): void
}

export type ServiceName = keyof HostServices

export type Call = {
  readonly call: number
  readonly service: ServiceName
  readonly parameters: readonly unknown[]
}

export type Reply =
  | { readonly call: number; readonly value: unknown }
  | { readonly call: number; readonly problem: string; readonly suggestion?: string | undefined }

export type HostNotification =
  /** A heartbeat. A host that sends nothing counts as unreachable. */
  | { readonly isHere: true }
  | { readonly process: number; readonly line: string; readonly atNs: number }
  /** The number of lines that were dropped because the connection was too slow. */
  | { readonly process: number; readonly leftOut: number }
  | { readonly process: number; readonly exit: Exit; readonly lastWords: string }
  /** Packet records from a virtual switch, as base64. */
  | { readonly process: number; readonly packets: string }
  /** The reason why a virtual switch failed. */
  | { readonly process: number; readonly broken: string }
  | { readonly connection: number; readonly port: number; readonly data: string | null }

/** The runner's first line. It includes the protocol version. */
export const GREETING = 'swimbench host 1'
