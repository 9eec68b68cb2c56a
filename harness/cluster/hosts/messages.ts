/**
 * What the harness and its process on a host say to each other, as lines of JSON. The harness calls services by their
 * names, and hears what the members there do. Times are the host's own.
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
  /** Where this program and its Node are on the host. */
  readonly program: string
  readonly node: string
}

/** What a host does when it is asked. */
export type HostServices = {
  introduce(): Promise<Introduction>
  nowNs(): number
  /** Where the program with this digest is; null when it was never brought here. */
  findProgram(digest: string): string | null
  examine(): Promise<Finding[]>
  /** As `takePorts`; null leaves the first one open. */
  takePorts(address: string, basePort: number | null, count: number): Promise<number[]>
  /** Answers datagrams there, until `closeEcho`. */
  openEcho(address: string, port: number): Promise<void>
  closeEcho(): void
  /** Whether datagrams from here to there are answered. */
  reaches(address: string, port: number): Promise<boolean>
  /** Keeps a file that only this user can read, until the end. Its content comes as base64. Returns where it is. */
  keepFile(name: string, content: string, isProgram: boolean): Promise<string>
  /** What connects to the port that it returns is connected to `port` of the harness's machine. */
  forward(port: number): Promise<number>
  /** Returns the process's id. */
  start(number: number, program: Program, environment: Record<string, string>): Promise<number>
  write(number: number, text: string): void
  endInput(number: number): void
  /** When it was sent; null when the process was gone. */
  signal(number: number, signal: NodeJS.Signals): number | null
  beginWatch(): Promise<void>
  /** What each process has used since then, by its id. */
  endWatch(): Record<number, ProcessUsage>
  /** Starts what carries the packets of members here, if the host allows it; it is told of by that number. */
  openWire(number: number, options: SwitchProcessOptions): Promise<void>
  /** As `Wire.ask`. */
  askWire(request: Request): Promise<unknown>
  /** As `Wire.forward`. */
  forwardToWire(port: number, network: string): Promise<string>
  /** Returns when all of its packets have been told. */
  closeWire(): Promise<void>
  /** What came for a connection that was forwarded, as base64; null at its end. */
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

export type Told =
  /** Said again and again: a host that is silent is out of reach. */
  | { readonly isHere: true }
  | { readonly process: number; readonly line: string; readonly atNs: number }
  /** Lines that were too many for the connection. */
  | { readonly process: number; readonly leftOut: number }
  | { readonly process: number; readonly exit: Exit; readonly lastWords: string }
  /** What a wire tells of its packets, as base64. */
  | { readonly process: number; readonly packets: string }
  /** Why a wire has ended. */
  | { readonly process: number; readonly broken: string }
  | { readonly connection: number; readonly port: number; readonly data: string | null }

/** Older and younger programs than this one would misunderstand it. */
export const GREETING = 'swimbench host 1'

/** Undefined for the last line of a stream that was cut off within it. */
export function messageIn<Message extends Call | Reply | Told>(line: string): Message | undefined {
  try {
    return JSON.parse(line) as Message
  } catch {
    return undefined
  }
}
