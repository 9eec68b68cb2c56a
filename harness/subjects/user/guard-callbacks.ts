/** Wraps a user's callbacks, so that one that throws, hangs or returns the wrong thing is named in a clear error. */
import { z } from 'zod'
import { MEMBER_STATES } from '../../../agent/protocol/event.ts'
import { CASE_NAMES, type Guarantees } from '../../../analysis/conformance/guarantees.ts'
import { callWithTimeout } from '../../machine/call-with-timeout.ts'
import { maskCommand } from '../../machine/credentials.ts'
import { messageOf, systemCode } from '../../machine/errors.ts'
import { refuse } from '../../machine/option.ts'
import type { Adapter, Poll, Prepared, PrepareRequest } from '../adapter.ts'
import { callback, fields, gossipPort, oneOf, problemWith, protocol } from './validate-adapter.ts'

export type Limits = { readonly callMs: number; readonly prepareMs: number }

const LIMITS: Limits = { callMs: 10_000, prepareMs: 600_000 }
const PREPARE_NOTE_MS = 5000
/** Matches the text that a template literal produces for a misspelt field, such as `--bind=undefined`. */
const UNDEFINED_VALUE = /^(?:\S*[=:])?undefined(?:$|[:/])/
const PPROF_PLACE = /^\/|^http:\/\//
const PPROF_EXPECTED = 'expected a port, the absolute path of a Unix socket, or an http:// URL'

const text = z
  .string({
    error: ({ input }) => {
      if (typeof input === 'number') return 'expected a string; convert the number with String()'
      return Array.isArray(input) ? 'expected a string; spread or join the array' : undefined
    },
  })
  .refine((value) => !value.includes('\0'), 'contains a NUL character')
const duration = z.number().nonnegative()
const optionalText = z.string().optional()

const RESULTS = {
  prepare: fields({
    program: z.array(text),
    version: optionalText,
    checkout: optionalText,
    cwd: optionalText,
    checks: optionalText,
    files: z.array(text).optional(),
  }),
  command: z
    .array(
      text.refine(
        (word) => !UNDEFINED_VALUE.test(word),
        'contains "undefined"; check the names of the member fields',
      ),
    )
    .refine(([file]) => file, 'the executable is missing'),
  environment: z.record(text, text),
  files: z
    .record(text, z.string())
    .refine(
      (files) => Object.keys(files).every((name) => !/^\/|^$|(?:^|\/)\.\.(?:\/|$)/.test(name)),
      'file names must stay inside the data folder',
    ),
  pprof: z.union(
    [z.number().int().min(0).max(65_535), z.string().regex(PPROF_PLACE, PPROF_EXPECTED)],
    {
      error: PPROF_EXPECTED,
    },
  ),
  ports: gossipPort,
  configure: protocol,
  decoder: z.object({ datagram: callback }),
  predictDetection: fields({ minMs: duration, maxMs: duration }).refine(
    ({ minMs, maxMs }) => minMs <= maxMs,
    'minMs exceeds maxMs',
  ),
  suspicionTimeoutMs: duration,
  'updates.bytesMax': z.number().int().positive(),
  'updates.repairMs': duration,
  guarantees: fields({
    detectionMs: duration,
    repairMs: duration,
    toleratedOutageMs: duration,
    retentionMs: duration.optional(),
    syncIntervalMs: duration.optional(),
    warmupMs: duration.optional(),
    notGuaranteed: fields(
      Object.fromEntries(CASE_NAMES.map((name) => [name, optionalText])),
    ).optional(),
  } satisfies Record<keyof Guarantees, z.ZodType>),
}

const peers = z.array(
  z
    .object({
      state: oneOf('state', MEMBER_STATES),
      address: optionalText,
      name: optionalText,
      id: optionalText,
    })
    .refine(({ address, name, id }) => address || name || id, 'needs an address, a name or an id'),
)

export function withGuardedCallbacks(adapter: Adapter, subject: string, limits = LIMITS): Adapter {
  const fail = (step: string, problem: string): never => {
    refuse(
      `${subject}: ${step} ${maskCommand(problem)}`,
      `Fix the adapter's ${step} function. See docs/reference/adapters.md.`,
    )
  }
  const validateResult = <Result>(step: keyof typeof RESULTS, result: Result): Result => {
    if (result instanceof Promise) {
      result.catch(() => {})
      fail(step, 'must not be async; do slow work in prepare')
    }
    const problem = problemWith(result, RESULTS[step])
    return problem === undefined ? result : fail(step, `returned an invalid value: ${problem}`)
  }
  const guard =
    <Args extends unknown[], Result>(
      step: keyof typeof RESULTS,
      userCallback: (...args: Args) => Result,
    ) =>
    (...args: Args): Result => {
      let result: Result
      try {
        result = callWithin(limits.callMs, () => userCallback.apply(adapter, args))
      } catch (error) {
        return fail(step, `failed: ${messageOf(error)}`)
      }
      return validateResult(step, result)
    }
  const guardAll = (owner: object, prefix = '') =>
    Object.keys(RESULTS).flatMap((step) => {
      const name = step.slice(prefix.length)
      const value = step.startsWith(prefix) && step !== 'prepare' && Reflect.get(owner, name)
      return typeof value === 'function' ? [[name, guard(step as keyof typeof RESULTS, value)]] : []
    })
  const { prepare, poll, updates } = adapter
  return {
    ...adapter,
    ...Object.fromEntries(guardAll(adapter)),
    ...(updates && {
      updates: { ...updates, ...Object.fromEntries(guardAll(updates, 'updates.')) },
    }),
    ...(poll && { poll: withCheckedLists(poll) }),
    ...(prepare && {
      prepare: (request) =>
        prepareWithin(limits.prepareMs, prepare.bind(adapter), request).then(
          (prepared) => validateResult('prepare', prepared),
          (error: unknown) => fail('prepare', `failed: ${messageOf(error)}`),
        ),
    }),
  }
}

function callWithin<Result>(timeout: number, call: () => Result): Result {
  try {
    return callWithTimeout(call, timeout)
  } catch (error) {
    throw systemCode(error) === 'ERR_SCRIPT_EXECUTION_TIMEOUT' ? timeoutError(timeout) : error
  }
}

async function prepareWithin(
  timeoutMs: number,
  prepare: NonNullable<Adapter['prepare']>,
  request: PrepareRequest,
): Promise<Prepared> {
  const { promise: failure, reject } = Promise.withResolvers<never>()
  const announce = () => request.note("Waiting for the adapter's prepare step.")
  using _note = setTimeout(announce, PREPARE_NOTE_MS).unref()
  using _deadline = setTimeout(() => reject(timeoutError(timeoutMs)), timeoutMs).unref()
  const whenIdle = () => reject(new Error('its promise never resolves'))
  process.once('beforeExit', whenIdle)
  try {
    return await Promise.race([callWithin(timeoutMs, () => prepare(request)), failure])
  } finally {
    process.off('beforeExit', whenIdle)
  }
}

function timeoutError(timeoutMs: number): Error {
  return new Error(`it did not return within ${timeoutMs / 1000} s`)
}

/** The member's watchdog reports polls that keep failing. */
function withCheckedLists(poll: Poll): Poll {
  const checked = <List>(list: List, schema: z.ZodType): List => {
    const problem = problemWith(list, schema)
    if (problem !== undefined) throw new Error(`it returned an invalid list: ${problem}`)
    return list
  }
  const { updates } = poll
  return {
    ...poll,
    members: async (member) => checked(await poll.members(member), peers),
    ...(updates && {
      updates: async (member) => checked(await updates.call(poll, member), z.array(z.string())),
    }),
  }
}
