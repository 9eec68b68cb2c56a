/** Parses the address of a process to inspect: a port, with or without one of this machine's addresses. */
import { parseAddress } from '../../../agent/wire/address.ts'
import { isWildcard } from '../../../analysis/readers/member-labels.ts'
import { refuse } from '../../machine/option.ts'

export type TargetAddress = {
  /** Undefined: any address of this machine. */
  readonly host: string | undefined
  readonly port: number
}

const ANY_HOST = /^:(\d{1,5})$/
const PORT_MAX = 65_535

/** `mayBeProcess`: the command also accepts --pid, so the error message may suggest it. */
export function parseTargetAddress(text: string, mayBeProcess = true): TargetAddress {
  const port = Number(ANY_HOST.exec(text)?.[1] ?? Number.NaN)
  const parsed = Number.isNaN(port) ? parseAddress(text) : { host: undefined, port }
  if (parsed === undefined || parsed.port < 1 || parsed.port > PORT_MAX) {
    const isPort = /^\d{1,5}$/.test(text) && Number(text) >= 1 && Number(text) <= PORT_MAX
    refuse(
      `${JSON.stringify(text)} is not a valid address`,
      isPort
        ? `For a port, use :${text}${mayBeProcess ? `; for a process id, use --pid ${text}` : ''}.`
        : 'Use :9000, or an IP address and port such as 127.0.0.1:9000 or [::1]:9000.',
    )
  }
  const { host } = parsed
  return {
    host: host === undefined || isWildcard(host) ? undefined : host,
    port: parsed.port,
  }
}

export function isLoopback(host: string | undefined): boolean {
  return host !== undefined && /^(?:127\.|::1$)/.test(host)
}
