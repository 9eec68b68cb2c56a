/** Checks the shape of a user's adapter, which is loaded without a type check. */
import { constants } from 'node:os'
import { z } from 'zod'
import { MEMBER_STATES } from '../../../agent/protocol/event.ts'
import { PRESETS } from '../../../agent/protocol/presets.ts'
import { closest } from '../../machine/closest.ts'
import { refuse } from '../../machine/option.ts'
import type { Adapter } from '../adapter.ts'
import { groupNames } from '../log-patterns.ts'

const PEER_GROUPS = ['address', 'host', 'name', 'id', 'port']
const RTT_GROUPS = ['rtt', 'unit', ...PEER_GROUPS]
const HOUR_MS = 3_600_000

function unknownWordMessage(kind: string, word: string, validWords: readonly string[]): string {
  const closestWord = closest(word, validWords)
  return `unknown ${kind} ${word} (${closestWord ? `did you mean ${closestWord}?` : `use ${validWords.join(', ')}`})`
}

/** An object without other fields than these. */
export function fields<Shape extends z.ZodRawShape>(shape: Shape) {
  return z.strictObject(shape, {
    error: (issue) =>
      issue.code === 'unrecognized_keys'
        ? unknownWordMessage('field', issue.keys[0] ?? '', Object.keys(shape))
        : undefined,
  })
}

export function oneOf(kind: string, validWords: readonly string[]) {
  return z.enum(validWords, {
    error: ({ input }) => unknownWordMessage(kind, String(input), validWords),
  })
}

export const callback = z.custom((value) => typeof value === 'function', 'must be a function')

export const gossipPort = z.number().int().min(1).max(65_535)

export const protocol = fields(
  Object.fromEntries(
    Object.entries(PRESETS.default).map(([name, value]) => [
      name,
      typeof value === 'number' ? z.number() : z.boolean(),
    ]),
  ),
)

const pattern = z
  .instanceof(RegExp, { error: 'must be a regular expression, such as /listening/' })
  .refine(
    ({ flags }) => !/[gy]/.test(flags),
    'remove the g or y flag: it makes a pattern skip lines',
  )
  .refine(
    ({ source }) => !/\\(?:x1b|u001b|033)/i.test(source) && !source.includes('\u001b'),
    'remove the colour codes: they are stripped from lines before matching',
  )

const patternWith = (groups: readonly string[], oneNeeded: readonly string[], problem: string) =>
  pattern.superRefine((value, context) => {
    const names = groupNames(value)
    const unknownGroup = names.find((group) => !groups.includes(group))
    if (unknownGroup !== undefined)
      context.addIssue(unknownWordMessage('group', unknownGroup, groups))
    else if (!names.some((group) => oneNeeded.includes(group))) context.addIssue(problem)
  })

const peerPattern = patternWith(
  PEER_GROUPS,
  PEER_GROUPS,
  `needs a named group for the peer, such as (?<address>\\S+); use ${PEER_GROUPS.join(', ')}`,
)

const rttPattern = patternWith(
  RTT_GROUPS,
  ['rtt'],
  'needs a named group for the time and its unit, such as (?<rtt>[\\d.]+ms)',
)

const updatePattern = pattern.refine(
  (value) => groupNames(value).includes('payload'),
  'needs a named group for the payload, such as (?<payload>\\S+)',
)

const crashPattern = pattern.refine(
  (value) => !value.test(''),
  'would match every crash; use words of the expected signature, such as /bad settings in plugin/',
)

const featureValues = z
  .array(
    z.union([z.number(), z.boolean(), z.string(), z.null()], {
      error: 'must be a finite number, a boolean, a string, or null for the default',
    }),
    { error: 'must be a list of the values to draw from, such as [null, 512, 9000]' },
  )
  .min(1, 'must have at least one value')

const settings = z.array(oneOf('setting', Object.keys(PRESETS.default))).optional()

const adapter = fields({
  name: z
    .string()
    .regex(
      /^[\p{L}\p{N}][\p{L}\p{N} ._+@-]{0,63}$/u,
      'must be 1 to 64 letters, digits, spaces or ._+@-',
    ),
  build: z
    .string({ error: "must be a shell command, such as 'cargo build --release'" })
    .regex(/^[^\0]+$/, 'must not be empty or contain a NUL character')
    .optional(),
  prepare: callback.optional(),
  command: callback,
  network: oneOf('network', ['loopback']).optional(),
  ports: z
    .union([z.array(gossipPort).min(1), callback], {
      error: "must be a list of ports, or a function that returns the port for a member's index",
    })
    .optional(),
  port: gossipPort.optional(),
  environment: callback.optional(),
  files: callback.optional(),
  ready: pattern.optional(),
  patterns: fields({
    ...Object.fromEntries(MEMBER_STATES.map((state) => [state, peerPattern.optional()])),
    firstSuspicion: peerPattern.optional(),
    rtt: rttPattern.optional(),
    update: updatePattern.optional(),
  }).optional(),
  poll: fields({
    intervalMs: z.number().min(10).max(10_000).optional(),
    trigger: pattern.optional(),
    members: callback,
    updates: callback.optional(),
  }).optional(),
  join: callback.optional(),
  publish: callback.optional(),
  pprof: z
    .union([z.number().int().min(0).max(65_535), callback], {
      error: 'must be a port, or a function that returns a port or the path of a Unix socket',
    })
    .optional(),
  timeoutMs: z.number().positive().max(HOUR_MS).optional(),
  leave: oneOf('signal', ['none', ...Object.keys(constants.signals)]).optional(),
  probe: z.string().optional(),
  decoder: z
    .custom(
      (value) => typeof value === 'function' || value === 'memberlist' || value === 'swimbench',
      "must be 'memberlist', 'swimbench', or a function that returns a decoder",
    )
    .optional(),
  overridable: z.array(oneOf('field', ['key', 'name', 'advertise'])).optional(),
  presets: z.array(oneOf('preset', Object.keys(PRESETS))).optional(),
  settings,
  fixedSettings: settings,
  reportsSettings: z.boolean().optional(),
  defaults: protocol.partial().optional(),
  configure: callback.optional(),
  warmupMs: z.number().min(0).max(HOUR_MS).optional(),
  notes: z.array(z.string()).optional(),
  updates: fields({
    delivery: oneOf('delivery', ['each', 'latest']),
    bytesMax: z.union([z.number().int().positive(), callback]).optional(),
    repairMs: z.union([z.number().nonnegative(), callback]).optional(),
  }).optional(),
  predictDetection: callback.optional(),
  suspicionTimeoutMs: callback.optional(),
  guarantees: callback.optional(),
  features: z.record(z.string(), featureValues).optional(),
  callNames: z.array(z.string()).min(1).max(256).optional(),
  stopsItself: pattern.optional(),
  expectedCrashes: crashPattern.optional(),
} satisfies Record<keyof Adapter, z.ZodType>)
  .refine(
    ({ patterns = {}, poll }) =>
      !poll || Object.keys(patterns).every((key) => key === 'rtt' || key === 'update'),
    'use patterns or poll, not both; only patterns.rtt and patterns.update go with poll',
  )
  .refine(
    ({ port, ports, network }) => port === undefined || (!ports && !network),
    'members with the same port cannot share a loopback: remove either port, or ports and network',
  )
  .refine(
    ({ ready, patterns, poll }) => !ready || patterns || poll,
    'with ready, either patterns or poll is required; to read nothing else, add patterns: {}',
  )
  .refine(({ patterns, poll, publish, updates }) => {
    const parts = [publish, patterns?.update ?? poll?.updates]
    return (!patterns && !poll) || parts.every(Boolean) || ![...parts, updates].some(Boolean)
  }, 'updates need both publish and either patterns.update or poll.updates')

/** Undefined if the value fits. A misspelt field is reported before the missing field that it causes. */
export function problemWith(value: unknown, schema: z.ZodType): string | undefined {
  const issues = schema.safeParse(value).error?.issues ?? []
  const issue = issues.find(({ code }) => code === 'unrecognized_keys') ?? issues[0]
  if (issue === undefined) return undefined
  const path = issue.path.join('.')
  const location = typeof issue.path[0] === 'number' ? `at index ${path}` : path
  return location === '' ? issue.message : `${location}: ${issue.message}`
}

export function validateAdapter(value: unknown, subject: string): asserts value is Adapter {
  const problem = problemWith(value, adapter)
  if (problem === undefined) return
  refuse(
    `${subject}: ${problem}`,
    "An adapter looks like { name: 'mine', command: ({ address, seeds }) => […], … }. See docs/reference/adapters.md.",
  )
}
