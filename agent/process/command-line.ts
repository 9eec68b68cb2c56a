/** Parses the command line of an agent process. Invalid arguments are returned as an error message. */

import { readFileSync } from 'node:fs'
import { parseArgs } from 'node:util'
import { legacyHookDecode } from '@exodus/bytes/encoding-lite.js'
import type { ProtocolConfig } from '../protocol/config.ts'
import { METADATA_BYTES_MAX } from '../protocol/message.ts'
import { metadataBytes } from '../protocol/metadata.ts'
import { EVERY_SETTING, PRESETS } from '../protocol/presets.ts'
import { configProblems } from '../protocol/validate-config.ts'
import { isExposed } from '../runtime/exposure.ts'
import type { AgentBinding } from '../runtime/thread-messages.ts'
import type { Environment } from '../telemetry/environment.ts'
import { TRANSPORTS, type TransportChoice } from '../transport/transport.ts'
import { formatAddress, parseAddress } from '../wire/address.ts'
import type { ProcessOptions } from './telemetry-thread.ts'

const DEFAULT_CLUSTER = 'swimbench'
/**
 * How often agents report probe cycles and counters. Each report wakes the telemetry thread with cold caches; at one
 * per second, that cost more than the protocol itself. The price is that a killed agent loses up to five seconds of
 * probe cycles, so a caller that kills one on purpose requests a `report` first.
 * To check: set both intervals of REPORTS in harness/run/start-members.ts to 1000, then
 * `npm run bench -- rtt --part idle` ("CPU per cycle").
 */
const REPORT_MS = 5000
const REPORT_MS_MIN = 100
const REPORT_MS_MAX = 60_000
/**
 * Allows an agent without a key to listen on a reachable address, as `swimbench agent --without-key` does. This is a
 * variable and not a flag, because builds of older commits have no keys and would reject the flag.
 */
const WITHOUT_KEY_VARIABLE = 'SWIMBENCH_WITHOUT_KEY'
/** Skips the warm-up, for runs in which RTT does not matter. It is a variable for the same reason. */
const COLD_VARIABLE = 'SWIMBENCH_COLD'
const KEY_CHARS_MIN = 16
const KEY_CHARS_MAX = 4096
const KEY_ADVICE = 'create a key with: (umask 077; head -c 32 /dev/urandom | base64 > FILE)'
const WILDCARDS = new Set(['0.0.0.0', '::'])

export type CommandLine =
  | {
      readonly ok: true
      /** `seed` is undefined when it was not given. */
      readonly options: Omit<ProcessOptions, 'seed' | 'compiler'> & {
        readonly seed: number | undefined
      }
      readonly isStdinIgnored: boolean
    }
  | { readonly ok: false; readonly problem: string }

/** Thrown and caught within this file. */
class UsageProblem extends Error {}

export function parseCommandLine(
  args: readonly string[],
  environment: Environment = {},
): CommandLine {
  try {
    return parseOrThrow(args, environment)
  } catch (error) {
    const code = (error as NodeJS.ErrnoException).code ?? ''
    if (error instanceof UsageProblem || code.startsWith('ERR_PARSE_ARGS')) {
      return { ok: false, problem: (error as Error).message }
    }
    throw error
  }
}

function parseOrThrow(args: readonly string[], environment: Environment): CommandLine {
  const { values } = parseArgs({
    args: [...args],
    options: {
      bind: { type: 'string', multiple: true },
      join: { type: 'string', multiple: true },
      advertise: { type: 'string' },
      cluster: { type: 'string' },
      'key-file': { type: 'string' },
      seed: { type: 'string' },
      config: { type: 'string' },
      metadata: { type: 'string' },
      transport: { type: 'string' },
      realtime: { type: 'boolean' },
      'report-ms': { type: 'string' },
      'no-spans': { type: 'boolean' },
      'one-thread': { type: 'boolean' },
      'ignore-stdin': { type: 'boolean' },
    },
  })
  if (values.bind === undefined) throw new UsageProblem('--bind HOST:PORT is required')
  if (metadataBytes(values.metadata ?? '') > METADATA_BYTES_MAX) {
    throw new UsageProblem(`--metadata must be at most ${METADATA_BYTES_MAX} bytes`)
  }
  if (values.realtime === true && (values.transport === 'dgram' || values['one-thread'] === true)) {
    throw new UsageProblem('--realtime cannot be combined with --transport dgram or --one-thread')
  }
  const secret = values['key-file'] === undefined ? undefined : readSecret(values['key-file'])
  const agents = bindingsOf(values.bind, values.advertise)
  const exposedBinding = agents.find(({ host }) => isExposed(host))
  if (
    exposedBinding !== undefined &&
    secret === undefined &&
    environment[WITHOUT_KEY_VARIABLE] !== '1'
  ) {
    const where = formatAddress(exposedBinding.host, exposedBinding.port)
    const danger = 'without a key anyone can join and have members declared dead'
    throw new UsageProblem(
      `--bind ${where} can be reached from other machines, and ${danger}: add --key-file FILE, or --without-key to accept the risk`,
    )
  }
  return {
    ok: true,
    options: {
      agents,
      seeds: (values.join ?? []).map((text) => address('--join', text)),
      cluster: values.cluster ?? DEFAULT_CLUSTER,
      secret,
      config: values.config === undefined ? PRESETS.default : parseConfig(values.config),
      metadata: values.metadata,
      seed: values.seed === undefined ? undefined : seedNumber(values.seed),
      transport: transportOf(values.transport ?? 'auto'),
      isRealtime: values.realtime === true,
      isCold: environment[COLD_VARIABLE] === '1',
      reportMs: reportInterval(values['report-ms']),
      isTelemetryOn: values['no-spans'] !== true,
      isOneThread: values['one-thread'] === true,
    },
    isStdinIgnored: values['ignore-stdin'] === true,
  }
}

/** The cluster's shared secret comes from a file, because other users can see a process's arguments. */
function readSecret(path: string): string {
  let secret: string
  try {
    secret = legacyHookDecode(readFileSync(path)).trim()
  } catch (error) {
    const code = (error as NodeJS.ErrnoException).code ?? 'UNKNOWN'
    throw new UsageProblem(`--key-file ${path} cannot be read (${code}); ${KEY_ADVICE}`)
  }
  if (KEY_CHARS_MIN <= secret.length && secret.length <= KEY_CHARS_MAX) return secret
  const size = `${secret.length} characters, but a key needs ${KEY_CHARS_MIN} to ${KEY_CHARS_MAX}`
  throw new UsageProblem(`--key-file ${path} has ${size}; ${KEY_ADVICE}`)
}

function reportInterval(text: string | undefined): number {
  const reportMs = text === undefined ? REPORT_MS : Number(text)
  if (REPORT_MS_MIN <= reportMs && reportMs <= REPORT_MS_MAX) return reportMs
  throw new UsageProblem(`--report-ms ${text} is not between ${REPORT_MS_MIN} and ${REPORT_MS_MAX}`)
}

function transportOf(text: string): TransportChoice {
  const choice = TRANSPORTS.find((one) => one === text)
  if (choice !== undefined) return choice
  throw new UsageProblem(`--transport ${text} is not one of ${TRANSPORTS.join(', ')}`)
}

function bindingsOf(binds: readonly string[], advertised: string | undefined): AgentBinding[] {
  const advertise = advertised === undefined ? undefined : address('--advertise', advertised)
  if (advertise !== undefined && binds.length > 1) {
    throw new UsageProblem('--advertise requires a single --bind')
  }
  return binds.map((text) => {
    const { host, port } = endpoint('--bind', text)
    if (WILDCARDS.has(host) && advertise === undefined) {
      const reason = 'peers need one address to identify this agent'
      throw new UsageProblem(
        `--bind ${text} listens on all interfaces; add --advertise HOST:PORT: ${reason}`,
      )
    }
    return { host, port, advertise }
  })
}

function address(flag: string, text: string): string {
  const { host, port } = endpoint(flag, text)
  if (port === 0) throw new UsageProblem(`${flag} ${text} needs a port`)
  return formatAddress(host, port)
}

function endpoint(flag: string, text: string): { host: string; port: number } {
  const parsed = parseAddress(text)
  if (parsed !== undefined) return parsed
  throw new UsageProblem(
    `${flag} ${text} is not a valid address: write a numeric host and a port, as in 127.0.0.1:9000 or [::1]:9000`,
  )
}

function seedNumber(text: string): number {
  const seed = Number(text)
  if (Number.isSafeInteger(seed) && seed >= 0) return seed
  throw new UsageProblem(`--seed ${text} is not an integer from 0 to 2^53 - 1`)
}

/** Reads a complete configuration as JSON: every required setting, no unknown ones, each of its type, and valid together. */
function parseConfig(text: string): ProtocolConfig {
  let value: unknown
  try {
    value = JSON.parse(text)
  } catch (error) {
    throw new UsageProblem(`--config is not valid JSON: ${(error as Error).message}`)
  }
  const settings = Object(value) as Record<string, unknown>
  for (const [name, sample] of Object.entries(EVERY_SETTING)) {
    if (!Object.hasOwn(PRESETS.default, name) && !Object.hasOwn(settings, name)) continue
    if (typeof settings[name] !== typeof sample) {
      throw new UsageProblem(`--config needs ${name}, a ${typeof sample}`)
    }
  }
  const unknown = Object.keys(settings).filter((name) => !Object.hasOwn(EVERY_SETTING, name))
  if (unknown.length > 0)
    throw new UsageProblem(`--config has unknown settings: ${unknown.join(', ')}`)
  const config = settings as ProtocolConfig
  const problems = configProblems(config)
  if (problems.length > 0) throw new UsageProblem(`--config: ${problems.join('; ')}`)
  return config
}
