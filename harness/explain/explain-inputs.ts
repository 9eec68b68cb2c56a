/** Diagnoses logs, captures or a stored run. It only reads: no output, no files, no signal handlers. */
import { existsSync, statSync } from 'node:fs'
import { basename, join } from 'node:path'
import { type Diagnosis, diagnose } from '../../analysis/explain/diagnose.ts'
import { ObservationStore } from '../../analysis/explain/observation-store.ts'
import { describeGaps } from '../../analysis/explain/report/describe-gaps.ts'
import type { DocumentOptions } from '../../analysis/explain/report/diagnosis-document.ts'
import { type ExplainResult, explainResult } from '../../analysis/explain/report/explain-result.ts'
import { plural } from '../../analysis/formatting/format.ts'
import type { UnansweredPing } from '../../analysis/records/unanswered-ping.ts'
import { interrupted, UserError } from '../machine/errors.ts'
import { refuse } from '../machine/option.ts'
import type { OnCollect, PodQuery } from './kubernetes/collect-pods.ts'
import { type InputOptions, readInputs } from './read-inputs.ts'

export type ExplainOptions = Pick<InputOptions, 'signal' | 'onProgress' | 'names'> & {
  /** Collects these pods and their logs first. */
  readonly pods?: PodQuery | undefined
  readonly onCollect?: OnCollect | undefined
  readonly onPrompt?: ((text: string) => void) | undefined
  /** Gossip keys, for encrypted captures. */
  readonly keys?: readonly Uint8Array[] | undefined
  /** Where runs are looked up. The default is `results`. */
  readonly resultsDir?: string | undefined
}

export type Diagnosed = Pick<DocumentOptions, 'label' | 'details' | 'faults'> & {
  readonly diagnosis: Diagnosis
}

/** Limits the unanswered pings whose packets are kept. Only the step-by-step view needs those packets. */
const PINGS_MAX = 20_000

/** `inputs`: files, folders and archives, or one run (by default the latest). Returns what `explain --json` prints. */
export async function explainInputs(
  inputs: readonly string[],
  options: ExplainOptions = {},
): Promise<ExplainResult> {
  const { diagnosis, faults } = await diagnoseInputs(inputs, options)
  return explainResult(diagnosis, faults)
}

export async function diagnoseInputs(
  inputs: readonly string[],
  options: ExplainOptions,
): Promise<Diagnosed> {
  if (options.signal?.aborted) throw interrupted('interrupted before reading the input')
  if (options.pods !== undefined) {
    const { collectPods } = await import('./kubernetes/collect-pods.ts')
    await using collection = await collectPods(options.pods, options)
    const names = new Map([...collection.names, ...(options.names ?? [])])
    const diagnosed = await diagnoseFiles([...inputs, ...collection.names.keys()], {
      ...options,
      names,
    })
    return inputs.length > 0 ? diagnosed : { ...diagnosed, label: collection.label }
  }
  if (!inputs.every(isRun)) return diagnoseFiles(inputs, options)
  if (inputs.length > 1) {
    refuse(
      'only one run can be explained at a time',
      'Name one run, or any number of logs and captures.',
    )
  }
  const { diagnoseRun } = await import('./diagnose-run.ts')
  return diagnoseRun(inputs[0] ?? 'latest', options.resultsDir ?? 'results')
}

/** Whether `name` refers to a stored run: its record file, its folder, or a name that is not a path. */
function isRun(name: string): boolean {
  if (!existsSync(name)) return name !== '-' && !/\.\w+$|:\/\//.test(name)
  return statSync(name).isDirectory()
    ? existsSync(join(name, 'record.json'))
    : basename(name) === 'record.json'
}

async function diagnoseFiles(
  paths: readonly string[],
  { keys = [], signal, onProgress, names }: ExplainOptions,
): Promise<Diagnosed> {
  const store = new ObservationStore()
  const pings: UnansweredPing[] = []
  const coverage = await readInputs(paths, {
    keys,
    signal,
    onProgress,
    names,
    observe: (observation) => store.add(observation),
    onUnanswered(ping) {
      if (pings.push(ping) > PINGS_MAX) pings.splice(0, PINGS_MAX / 2)
    },
  })
  const diagnosis = diagnose(store, coverage)
  const label =
    coverage.length === 1 ? (coverage[0]?.source ?? '') : plural(coverage.length, 'input')
  const hasReadNothing =
    coverage.every(({ understood }) => understood === 0) &&
    !diagnosis.unread.groups.some(({ isGossip, isFatal }) => isGossip || isFatal)
  if (hasReadNothing && diagnosis.findings.length === 0) throw nothingToDiagnose(diagnosis, label)
  return { diagnosis, label, details: { unanswered: { pings, seesArrivals: false } } }
}

function nothingToDiagnose(diagnosis: Diagnosis, label: string): UserError {
  const [reason] = diagnosis.gaps[0]?.kind === 'blind-spot' ? describeGaps(diagnosis) : []
  const example = diagnosis.unread.groups[0]?.example.text
  const warning = example === undefined ? '' : `; the most frequent warning or error is: ${example}`
  const servers = unansweringServers(diagnosis).join(', ')
  if (reason === undefined && servers !== '') {
    return new UserError(
      `no gossip or membership events in ${label}, but Raft or RPC calls to ${servers} fail`,
      {
        suggestion:
          'Check whether that server runs, and pass its log together with the info-level lines of this one.',
      },
    )
  }
  return new UserError(reason?.message ?? `no gossip or membership events in ${label}${warning}`, {
    suggestion:
      reason?.advice ??
      'Pass a capture of the gossip port, or info-level logs of Serf, Consul, Nomad, Docker, MetalLB, Loki, Mimir or swim-rs. Alertmanager needs debug level.',
  })
}

const SERVERS_NAMED_MAX = 3
const SERVER_CALL =
  /heartbeat to|appendEntries to|requestVote RPC|getting server health|RPC failed to server|failed to contact/i

/** The names or addresses in the errors of calls between Consul or Nomad servers. One server may have both. */
function unansweringServers({ unread }: Diagnosis): string[] {
  const names = unread.groups
    .filter(({ example }) => SERVER_CALL.test(example.text))
    .flatMap(
      ({ example }) =>
        /\b(?:server|peer|target)="?(?:\{\w+ \S+ )?([^\s"}]+)/.exec(example.text)?.[1] ?? [],
    )
  return [...new Set(names)].slice(0, SERVERS_NAMED_MAX)
}
