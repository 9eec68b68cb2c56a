/**
 * The JSON Lines protocol between the harness and its runner on a host. The harness calls services by name, and the
 * runner sends replies and notifications about its members. Timestamps are on the host's clock.
 */
import type { Environment } from '../../../analysis/records/environment.ts'
import type { Exit } from '../../machine/command.ts'
import type { DoctorCheck } from '../../machine/doctor/doctor-check.ts'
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
  /** Describes the host: its environment, addresses and installation paths. */
  introduce(): Promise<Introduction>
  /** The current time on the host's monotonic clock, from which the harness estimates the clock offset. */
  nowNs(): number
  /** The path of the build with this digest. Null if it has not been copied to the host. */
  findProgram(digest: string): string | null
  /** Runs the checks of `swimbench doctor` on the host. */
  examine(): Promise<DoctorCheck[]>
  /**
   * Finds `count` free ports at `address`, starting at `basePort`. If that is null, the host chooses the first port.
   */
  takePorts(address: string, basePort: number | null, count: number): Promise<number[]>
  /** Echoes datagrams at this address until `closeEcho`. */
  openEcho(address: string, port: number): Promise<void>
  closeEcho(): void
  /** Whether a datagram from the host to this address gets a reply. */
  reaches(address: string, port: number): Promise<boolean>
  /**
   * Writes base64 `content` to a temporary file that only this user can read, and returns the file's path. `isProgram`
   * makes the file executable.
   */
  keepFile(name: string, content: string, isProgram: boolean): Promise<string>
  /** Returns a port on the host that is tunnelled to `port` on the harness's machine. */
  forward(port: number): Promise<number>
  /**
   * Starts a program and returns its pid. `number` is an id that the harness chooses; it identifies the process in
   * later calls and in notifications.
   */
  start(number: number, program: Program, environment: Record<string, string>): Promise<number>
  /** Writes to the process's stdin. */
  write(number: number, text: string): void
  /** Closes the process's stdin. */
  endInput(number: number): void
  /** Signals the process. Returns the time of sending in nanoseconds, or null if the process had already exited. */
  signal(number: number, signal: NodeJS.Signals): number | null
  /** Starts sampling the resource usage of the host's processes. */
  beginWatch(): Promise<void>
  /** Stops sampling, and returns the resource usage of each process since `beginWatch`, by pid. */
  endWatch(): Record<number, ProcessUsage>
  /**
   * Starts the host's virtual switch; fails if the host does not permit it. Notifications about the switch have
   * `number` in their `process` field.
   */
  openSwitch(number: number, options: SwitchProcessOptions): Promise<void>
  /** See `VirtualSwitch.ask`. */
  askSwitch(request: Request): Promise<unknown>
  /** See `VirtualSwitch.forward`. */
  forwardToSwitch(port: number, network: string): Promise<string>
  /** Stops the switch, and resolves once all of its packet records have been sent to the harness. */
  closeSwitch(): Promise<void>
  /** Sends base64 response data to the client of a connection tunnelled by `forward`. Null closes the connection. */
  answer(connection: number, data: string | null): void
}

export type ServiceName = keyof HostServices

export type Call = {
  /** The id of this call, which its reply repeats. */
  readonly call: number
  readonly service: ServiceName
  readonly parameters: readonly unknown[]
}

export type Reply =
  | { readonly call: number; readonly value: unknown }
  | { readonly call: number; readonly problem: string; readonly suggestion?: string | undefined }

/** A message that the host sends without being asked. `process` is the `number` given to `start` or `openSwitch`. */
export type HostNotification =
  /** `isHere` is a heartbeat. A host that sends nothing counts as unreachable. */
  | { readonly isHere: true }
  /** One line of the process's stdout, and the time at which the runner read it. */
  | { readonly process: number; readonly line: string; readonly atNs: number }
  /** One line of the process's stderr. */
  | { readonly process: number; readonly stderr: string }
  /** `leftOut` is the number of output lines that were dropped because the connection was too slow. */
  | { readonly process: number; readonly leftOut: number }
  /** The process has exited. `lastWords` is the end of its stderr, and `cut` counts the lines of stderr not sent. */
  | {
      readonly process: number
      readonly exit: Exit
      readonly lastWords: string
      readonly cut?: number
    }
  /** Packet records from a virtual switch, as base64. */
  | { readonly process: number; readonly packets: string }
  /** A virtual switch has failed. `broken` is the error message. */
  | { readonly process: number; readonly broken: string }
  /** Base64 data from a tunnelled connection, for `port` on the harness's machine. Null means that it has closed. */
  | { readonly connection: number; readonly port: number; readonly data: string | null }

/** The runner's first line. It includes the protocol version. */
export const GREETING = 'swimbench host 1'
