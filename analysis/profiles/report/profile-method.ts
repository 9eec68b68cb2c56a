/** Says how a profile was taken: its samples, their rate, and the load that swimbench added. */
import { formatBytes, formatCount, formatDuration, plural } from '../../formatting/format.ts'
import type { ProfileReport, ProfileView } from '../../records/profile-report.ts'
import { isTime, sampledAmount, WORDS } from '../../stacks/graph/wording.ts'
import { isSampled } from '../../stacks/profile.ts'
import { probableWaits } from './profile-headline.ts'

export function wordsFor(view: ProfileView): (typeof WORDS)[ProfileView['kind']] {
  const words = WORDS[view.kind]
  return probableWaits(view).length > 0
    ? { ...words, time: 'Sampled time', busy: 'busy or waiting' }
    : words
}

/** `updates` is the number that the profiled members handled together. */
export function totalText(view: ProfileView, updates: number): string {
  const { time, sample, busy } = wordsFor(view)
  const samples = view.busySamples ?? view.samples
  const perUpdate =
    updates > 0 ? `, ${sampledAmount(view, view.busy / updates, samples)} per update` : ''
  if (view.unit === 'bytes') {
    const objects = view.counts === 'records' ? '' : ` in ${plural(view.samples, sample)}`
    const hasPeriod = view.kind === 'allocations' && view.durationS
    const period = hasPeriod ? ` over ${formatDuration(view.durationS)}` : ''
    return `${time}: ${formatBytes(view.busy)}${objects}${period}${perUpdate}`
  }
  const weight = `${sampledAmount(view, view.busy, samples)} ${busy}${perUpdate}`
  if (!isTime(view.kind)) return view.unit === 'goroutines' ? weight : ''
  if (view.counts !== 'records') return `${time}: ${plural(view.samples, sample)}, ${weight}`
  const unstated = `${view.unit === 'unknown' ? 'the unit or ' : ''}the number of ${sample}s`
  return `${time}: ${weight} in ${plural(samples, 'record')}; the file does not state ${unstated}`
}

/** The rate is the one that was achieved. A wall-clock sampler misses most of its turns on a busy machine. */
export function samplingText(
  views: readonly ProfileView[],
  { intervalBytes, members }: Partial<ProfileReport>,
): string {
  if (intervalBytes === 1) return 'every allocation was recorded'
  if (intervalBytes) return `sizes are estimated from a sample every ${formatBytes(intervalBytes)}`
  const view = views.find(isSampled)
  if (view === undefined || members === undefined) return ''
  const thread = view.threads[view.shown ?? -1]
  const { samples, busy, waiting } = thread ?? view
  const isWall = view.kind === 'wall'
  const seconds = isWall
    ? (view.durationS ?? 0) * (thread ? 1 : view.threads.length) * members
    : busy + waiting
  if (seconds === 0) return ''
  const rate = `sampled at ${formatCount(Number((samples / seconds).toPrecision(3)))} Hz`
  return `${rate}${isWall ? '' : ' of CPU time'}${members > 1 ? `, in ${members} members together` : ''}`
}

/** `nodes` is the size of the cluster with the added members. */
export function addedLoadText({ addedMembers, replay }: Partial<ProfileReport>, nodes = 0): string {
  const first = nodes - (addedMembers ?? 0)
  const growth =
    first > 0
      ? `grew the cluster from ${first} to ${nodes} members`
      : `added ${plural(addedMembers ?? 0, 'member')}`
  const steps = [
    addedMembers ? growth : '',
    replay ? `replayed ${plural(replay.pings, 'ping')}` : '',
  ].filter(Boolean)
  return steps.length === 0
    ? ''
    : `For more samples, swimbench ${steps.join(' and ')}; --nodes prevents that.`
}

export function replayText({ replay, probeCycles }: Partial<ProfileReport>): string {
  if (replay === undefined) return ''
  const beside = probeCycles ? `, beside ${plural(probeCycles, 'real probe')}` : ''
  return `the pings were replayed at ${plural(replay.members, 'member')}${beside}, which favours answering over probing and timers`
}
