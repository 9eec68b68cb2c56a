/** Says in a few sentences where a profile's time goes, or that its samples are too few to tell. */
import { formatCount, plural } from '../../formatting/format.ts'
import { JIT_SHARE_MAX } from '../../metrics/profiles/report-profiles.ts'
import { LAYERS, SYSTEM_CALL_FILE } from '../../readers/profiles/layers.ts'
import { isEvenlyWeighted, isSampled } from '../../readers/profiles/profile.ts'
import type { Layer } from '../../records/layer-names.ts'
import type { ProfileView } from '../../records/profile-report.ts'
import { distinctName, isHandful, isTime, sampledShare, WORDS } from '../flamegraph/wording.ts'

/** Below this share, a function is not worth naming as the hottest. */
const HOT_SHARE = 0.05
const RANKED_FUNCTION_SAMPLES_MIN = 5
const UNNAMED = '[unknown]'
const NAMED_MAX = 3
const ACTIVITIES_MAX = 4
const SEEN_MAX = 8

const PLACES: Partial<Record<Layer, string>> = {
  protocol: 'the protocol',
  wire: 'message encoding',
  transport: 'the transport',
  telemetry: 'telemetry',
  runtime: "the agent's runtime",
  kernel: 'the kernel',
  node: 'Node.js',
  script: 'JavaScript',
  own: "the program's own code",
  library: 'libraries',
  stdlib: "the language's runtime and standard library",
  python: 'Python functions',
  native: 'code of unknown origin',
}

/** The busy samples of the thread that the report describes. Older records do not store the count. */
export function shownSamples(view: ProfileView): number {
  const sum = (field: 'samples' | 'self'): number =>
    view.functions.reduce((total, entry) => total + entry[field], 0)
  const { busySamples } = view.threads[view.shown ?? -1] ?? view
  return busySamples ?? (Math.round(sum('samples') / sum('self')) || 0)
}

/** Whether a function has too few samples for its rank to mean anything. On a busy machine, one sample can be long. */
export function isChance(view: ProfileView, { samples }: { readonly samples: number }): boolean {
  return isSampled(view) && isEvenlyWeighted(view) && samples < RANKED_FUNCTION_SAMPLES_MIN
}

/** `isIdle`: the capture was long enough, so only an idle process can have given so few samples. */
export function headlineOf(view: ProfileView, isIdle: boolean): string[] {
  const { kind, functions, ownFunctions = [], jitShare = 0 } = view
  const samples = shownSamples(view)
  const thread = view.threads.length > 1 ? view.threads[view.shown ?? -1]?.name : undefined
  const subject = thread === undefined ? 'the process' : `the ${thread} thread`
  const sampled = functions.filter(({ self }) => self > 0)
  if (sampled.length === 0) return [`${subject} was idle in every sample`]
  if (isHandful(view, samples)) {
    const seen = sampled
      .slice(0, SEEN_MAX)
      .map((one) => `${distinctName(one, sampled)} (${formatCount(one.samples)})`)
    const count = plural(samples, 'busy sample')
    return [
      isIdle
        ? `${isHandful(view, view.busySamples ?? 0) ? 'the process' : subject} is idle: ${count} cannot show where its time goes`
        : `${count} cannot show where the time goes`,
      `sampled${sampled.length > SEEN_MAX ? ', among others' : ''}: ${seen.sort().join(', ')}`,
    ]
  }
  const share: Share = (value) => sampledShare(value, view, samples)
  // Nearly every goroutine is parked in the runtime, so only the code that led there tells them apart.
  if (kind === 'goroutines')
    return [`the goroutines are in ${namedShares(ownFunctions.slice(0, NAMED_MAX), share)}`]
  const whole = isTime(kind)
    ? `${thread === undefined ? 'the' : `${subject}'s`} ${WORDS[kind].busy} time`
    : `the memory ${WORDS[kind].busy}`
  const { sentences, named } = whereItGoes(view, whole, share)
  const unnamed = sampled.reduce((sum, { name, self }) => sum + (name === UNNAMED ? self : 0), 0)
  const [own] = ownFunctions
  const isOwnNews = own !== undefined && own.share >= HOT_SHARE && !named.includes(own.name)
  return [
    ...sentences,
    unnamed >= HOT_SHARE ? `${share(unnamed)} is in code without names` : '',
    libraryText(view, share),
    isOwnNews
      ? `of the program's own functions, ${distinctName(own, ownFunctions)} causes the most (${share(own.share)})`
      : '',
    jitShare >= JIT_SHARE_MAX
      ? `the JIT compiler takes ${share(jitShare)}, so the process is still warming up`
      : '',
  ]
}

type Share = (value: number) => string

/** The largest layer, the activities and the hottest functions. `named` are the functions that it mentions. */
function whereItGoes(
  view: ProfileView,
  whole: string,
  share: Share,
): { readonly sentences: string[]; readonly named: string[] } {
  const [layer] = view.layers
  if (layer === undefined) return { sentences: [], named: [] }
  const sampled = view.functions.filter(({ self }) => self > 0)
  const isCalls = layer.layer === 'kernel' && sampled.some(({ file }) => file === SYSTEM_CALL_FILE)
  const place = isCalls ? 'system calls' : (PLACES[layer.layer] ?? LAYERS[layer.layer].label)
  const activities = (view.activities ?? [])
    .filter((one) => one.share >= HOT_SHARE && one.activity !== place)
    .slice(0, ACTIVITIES_MAX)
    .map((one) => `${one.activity} ${share(one.share)}`)
  // Activities say more than the runtime's and the kernel's function names, which stay in the table.
  const isExplained = (one: { readonly layer: Layer }): boolean =>
    activities.length > 0 && !isCalls && (one.layer === 'stdlib' || one.layer === 'kernel')
  const hot = sampled
    .filter(
      (one) =>
        one.self >= HOT_SHARE && one.name !== UNNAMED && !isChance(view, one) && !isExplained(one),
    )
    .slice(0, NAMED_MAX)
  const list = hot.map((one) => `${distinctName(one, sampled)} (${share(one.self)})`).join(', ')
  const hasUnnamed = sampled.some(({ name }) => name === UNNAMED)
  const topNamed = sampled.find(({ name }) => name !== UNNAMED)
  const flat = `no ${hasUnnamed ? 'named ' : ''}function has more than ${share(topNamed?.self ?? 0)}`
  const sentences = [
    isExplained(layer) ? '' : `${share(layer.self)} of ${whole} is in ${place}`,
    activities.length === 0
      ? ''
      : `${isExplained(layer) ? whole : 'the time'} by activity: ${activities.join(', ')}`,
    hot.length > 0
      ? `top ${hot.length === 1 ? 'function' : 'functions'}: ${list}`
      : activities.length > 0
        ? ''
        : flat,
  ]
  return { sentences, named: hot.map(({ name }) => name) }
}

function libraryText({ gossipLibrary: library }: ProfileView, share: Share): string {
  if (library === undefined || library.share < HOT_SHARE) return ''
  const functions = library.functions
    .slice(0, NAMED_MAX)
    .map((one) => ({ ...one, name: withoutImportPath(one.name) }))
  return `with the code that it calls, ${library.name} takes ${share(library.share)}, led by ${namedShares(functions, share)}`
}

function namedShares(
  functions: readonly { readonly name: string; readonly share: number }[],
  share: Share,
): string {
  return functions.map((one) => `${one.name} (${share(one.share)})`).join(', ')
}

/** `(*Memberlist).probe` for `github.com/hashicorp/memberlist.(*Memberlist).probe`. */
function withoutImportPath(name: string): string {
  return name.replace(/^[\w./-]+\/memberlist\./, '')
}
