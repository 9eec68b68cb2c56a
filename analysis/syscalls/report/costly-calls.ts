/** Names the call, or the calls that belong together, with the most time. */
import { sum } from 'simple-statistics'
import { formatCount, formatPercent } from '../../formatting/format.ts'
import type { Resource, SyscallReport } from '../../records/syscall-report.ts'
import { purposeOfCall } from '../../round-trips/wait-purpose.ts'
import { type CallGroup, callGroups } from '../metrics/call-groups.ts'
import { callsByTime, type TimedCall } from './call-times.ts'

type Cost = { readonly text: string; readonly share: number; readonly remedy?: string }

/** From this share on, a group is named although another call takes more: unlike a send, it can be avoided. */
const GROUP_SHARE_MIN = 0.1
const NAMES_MAX = 4

const WORDS: Readonly<
  Record<Resource, { verb: string; noun: string; nouns?: string; remedy: string }>
> = {
  socket: { verb: 'opening and closing', noun: 'socket', remedy: 'keep one socket open' },
  connection: {
    verb: 'accepting and closing',
    noun: 'connection',
    remedy: 'keep the connections open',
  },
  file: { verb: 'opening and closing', noun: 'file', remedy: 'keep the file open' },
  thread: { verb: 'starting', noun: 'thread', remedy: 'use a pool of threads' },
  process: {
    verb: 'starting',
    noun: 'process',
    nouns: 'processes',
    remedy: 'keep a worker process running',
  },
  task: {
    verb: 'starting',
    noun: 'thread or process',
    nouns: 'threads or processes',
    remedy: 'use a pool of workers',
  },
  mapping: {
    verb: 'mapping and unmapping',
    noun: 'buffer',
    remedy: 'reuse one buffer, or make it smaller than 128 KiB',
  },
}

/** Empty for a capture without durations. */
export function costlyCallTexts(report: SyscallReport): string[] {
  const calls = callsByTime(report)
  const [top] = calls
  if (!top?.share) return []
  const call = { text: callText(top), share: top.share }
  const [group] = callGroups(report)
    .map((one) => groupCost(one, calls))
    .sort((one, other) => other.share - one.share)
  const isFirst = group !== undefined && group.share >= call.share
  const first = isFirst ? group : call
  const isSecond = !isFirst && group?.remedy !== undefined && group.share >= GROUP_SHARE_MIN
  return [
    `${first.text} takes ${formatPercent(first.share)} of the time in system calls`,
    isSecond ? `${group.text} takes ${formatPercent(group.share)}` : '',
    (isFirst || isSecond) && group.remedy ? `to avoid that, ${group.remedy}` : '',
  ]
}

function callText({ name }: TimedCall): string {
  return purposeOfCall(name) === 'disk' ? `waiting for the disk in ${name}` : `the call ${name}`
}

function groupCost(group: CallGroup, calls: readonly TimedCall[]): Cost {
  const { verb, remedy } = WORDS[group.resource]
  const parts = group.parts.map((part) => {
    const { share = 0, calls: all = 1 } = calls.find(({ name }) => name === part.name) ?? {}
    return { name: part.name, share: ((share ?? 0) * part.calls) / all }
  })
  const largest = parts.toSorted((one, other) => other.share - one.share).slice(0, NAMES_MAX)
  const names = parts.filter((part) => largest.includes(part)).map(({ name }) => name)
  const more = parts.length > names.length ? ` and ${parts.length - names.length} more` : ''
  return {
    text: `${verb} ${objectText(group)} (${names.join(', ')}${more})`,
    share: sum(parts.map(({ share }) => share)),
    ...(group.cause === 'messages' && { remedy }),
  }
}

/** `a file for each message`, or `40 files before the first message` */
function objectText({ resource, count, cause, thread }: CallGroup): string {
  const { noun, nouns = `${noun}s` } = WORDS[resource]
  const all = `${formatCount(count)} ${nouns}`
  if (cause === 'messages') return `a ${noun} for each message`
  if (cause === 'start-up') return `${all} before the first message`
  if (cause === 'resolver') return `${all} to resolve names`
  // A thread that accepts connections, or starts workers, serves messages without handling any.
  const isApart = cause === 'other-thread' && (resource === 'file' || resource === 'mapping')
  return isApart ? `${all} on thread ${thread}, apart from any message` : all
}
