/** The JSON lines between the harness and the peers' process. The first on stdin is `PeersSetup`, which has the keys. */
import type { ProtocolConfig } from '../../../agent/protocol/config.ts'
import type { ScriptStatus } from '../../cluster/members/peers.ts'
import type { FormatName } from '../formats/registry.ts'
import type { FormatOptions } from '../formats/wire-format.ts'
import type { ScriptInput } from '../script/peer-script.ts'

export type PeersSetup = FormatOptions & {
  readonly format: FormatName
  readonly count: number
  readonly port: number
  readonly protocol: ProtocolConfig
  readonly seed: number
  /** Runs `PacedScript` instead of `PeerScript`. */
  readonly isPaced?: boolean | undefined
}

export type Span = { readonly fromMs: number; readonly toMs: number }

/** What the members were sent and have answered since the previous request. Times are on CLOCK_MONOTONIC. */
export type Exchanges = {
  readonly pings: {
    readonly member: string
    readonly from: string
    readonly sequence: number
    readonly atMs: number
  }[]
  readonly acks: { readonly sequence: number; readonly atMs: number }[]
  /** Each transmission of an update that says that a peer has gone. */
  readonly departures: {
    readonly member: string
    readonly peer: string
    readonly status: 'dead' | 'left'
  }[]
  /** The state syncs that have ended. */
  readonly syncs: Span[]
  /** The times in which the peers' process could not run, or could not tell when a packet came. */
  readonly stalls: Span[]
  /** The peers that have stopped answering. One that leaves does so some time after the command. */
  readonly silenced: string[]
  readonly atMs: number
  /** As in `ScriptStatus`. */
  readonly backlog: number
}

/** The replies to the commands that have one. */
export type Replies = { readonly status: ScriptStatus; readonly exchanges: Exchanges }

export type PeersCommand =
  | Exclude<ScriptInput, { kind: 'tick' | 'message' | 'state' }>
  | { readonly kind: 'status' }
  | { readonly kind: 'exchanges' }
