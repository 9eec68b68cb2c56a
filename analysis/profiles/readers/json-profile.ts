/** Reads a profile in any of the JSON formats: speedscope, a DevTools trace, V8's CPU and heap profiles, and its --prof log. */
import { parseJson } from '../../readers/logs/fields.ts'
import { hasSamples, type Profile } from '../../stacks/profile.ts'
import { type CpuProfileOptions, cpuProfileOf, heapProfileOf } from './cpu-profile.ts'
import { finite, numbers, record } from './json-values.ts'
import { parseProfLog } from './prof-log.ts'
import { isSpeedscope, parseSpeedscope } from './speedscope-reader.ts'

type Json = Record<string, unknown>

/** One profile for each thread. Undefined if the text is not JSON. */
export function parseJsonProfile(
  text: string,
  options: CpuProfileOptions & { readonly title: string },
): Profile[] | undefined {
  const threads = isSpeedscope(text) ? parseSpeedscope(text, options.title) : []
  if (threads.length > 0) return threads.filter((one) => hasSamples([one]))
  const json = parseJson(text)
  if (json === undefined) return undefined
  if (Array.isArray(record(json)['ticks'])) return [parseProfLog(text, options)]
  const events = record(json)['traceEvents'] ?? json
  if (Array.isArray(events)) return tracedProfiles(events.map(record), options)
  return [heapProfileOf(json, options) ?? cpuProfileOf(json, options)]
}

/**
 * In a trace, a `Profile` event of the sampled thread starts a CPU profile. `ProfileChunk` events with the same id add
 * its nodes and samples, from another thread. Older traces have the whole profile in a `CpuProfile` event.
 */
function tracedProfiles(events: readonly Json[], options: CpuProfileOptions): Profile[] {
  const named = (name: string) => events.filter((event) => event['name'] === name)
  const keyOf = (event: Json, field: 'id' | 'tid') =>
    [event['pid'], event[field]].map((value) => (typeof value === 'object' ? '' : value)).join(' ')
  const names = new Map(
    named('thread_name').map((event) => [keyOf(event, 'tid'), record(event['args'])['name']]),
  )
  const profileOf = (event: Json, profile: unknown): Profile => {
    const name = names.get(keyOf(event, 'tid'))
    const tid = Math.max(0, Math.floor(finite(event['tid'])))
    return cpuProfileOf(profile, { ...options, thread: typeof name === 'string' ? name : '', tid })
  }
  const starts = new Map(named('Profile').map((event) => [keyOf(event, 'id'), event]))
  const chunks = Map.groupBy(named('ProfileChunk'), (event) => keyOf(event, 'id'))
  return [
    ...[...chunks].map(([key, group]) =>
      profileOf(starts.get(key) ?? group[0] ?? {}, joined(group)),
    ),
    ...named('CpuProfile').map((event) => profileOf(event, dataOf(event)['cpuProfile'])),
  ]
}

/** The last sample gets the mean interval, because a trace does not state when sampling ended. */
function joined(chunks: readonly Json[]): Json {
  const data = chunks.toSorted((a, b) => finite(a['ts']) - finite(b['ts'])).map(dataOf)
  const parts = data.map((one) => record(one['cpuProfile']))
  const timeDeltas = data.flatMap((one) => numbers(one['timeDeltas']))
  const lastUs = timeDeltas.reduce((sum, delta) => sum + delta, 0)
  return {
    nodes: parts.flatMap(({ nodes }) => (Array.isArray(nodes) ? nodes : [])),
    samples: parts.flatMap(({ samples }) => numbers(samples)),
    timeDeltas,
    startTime: 0,
    endTime: lastUs + (lastUs - (timeDeltas[0] ?? 0)) / Math.max(1, timeDeltas.length - 1),
  }
}

function dataOf(event: Json): Json {
  return record(record(event['args'])['data'])
}
