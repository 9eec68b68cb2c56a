/** `swimbench explain`: why were members suspected or declared dead? */

import { basename, join } from 'node:path'
import { Args } from '@oclif/core'
import { diagnosisQuestion } from '../../../analysis/explain/question.ts'
import type { DocumentOptions } from '../../../analysis/explain/report/diagnosis-document.ts'
import type { ExplainResult } from '../../../analysis/explain/report/explain-result.ts'
import { shellWord } from '../../../analysis/formatting/shell-word.ts'
import { decide } from '../../../analysis/judgement/decide.ts'
import type { Diagnosed, ExplainOptions } from '../../explain/explain-inputs.ts'
import { readGossipKeys } from '../../explain/gossip-keys.ts'
import type { PodQuery } from '../../explain/kubernetes/collect-pods.ts'
import { podQuery } from '../../explain/kubernetes/pod-query.ts'
import { explainOptions } from '../../explain/options.ts'
import { writeDuration } from '../../machine/duration.ts'
import { INCONCLUSIVE_EXIT_CODE, MISSED_EXIT_CODE } from '../../machine/errors.ts'
import { choice, text } from '../../machine/option.ts'
import { ReportCommand } from '../command-line/base-command.ts'
import { exitWith } from '../command-line/exit-codes.ts'
import { flagsOf, valuesOf } from '../flags/option-flags.ts'

/** A suggested command abbreviates its list of inputs if there are more than this. */
const LISTED_INPUTS_MAX = 3

const { keyFile, ...sourceOptions } = explainOptions
const options = {
  member: text("Show this member's timeline.", { char: 'm', placeholder: '<name>' }),
  at: text('Trace the suspicion nearest to this time (UTC unless it has a zone).', {
    placeholder: '<time>',
  }),
  failOn: choice(['problems', 'inconclusive'])(
    `Exit with ${MISSED_EXIT_CODE} on problems; "inconclusive" also exits with ${INCONCLUSIVE_EXIT_CODE} on that status.`,
  ),
  keyFile,
  html: text('Write a self-contained HTML report.', { placeholder: '<file>' }),
  ...sourceOptions,
}

export default class Explain extends ReportCommand {
  static override summary = 'Diagnose why members were suspected or declared dead.'
  static override description =
    'Reads logs of Serf, Consul, Nomad, Docker Swarm, MetalLB, Alertmanager, Loki, Mimir and swim-rs, member and pod lists, packet captures, or a swimbench run. Names the faulty member and the cause, with evidence and advice. If the input shows neither a fault nor a working cluster, the result is "inconclusive".'
  static override usage = 'explain [INPUT...] [FLAGS]'
  static override examples = [
    {
      description: 'From the logs of several members',
      command: '<%= config.bin %> explain consul-*.log',
    },
    {
      description: 'From pods, with your kubectl',
      command: '<%= config.bin %> explain --namespace loki --selector app.kubernetes.io/name=loki',
    },
    {
      description: 'From a capture: tcpdump -i any -w flap.pcap port 8301',
      command: '<%= config.bin %> explain flap.pcap --key-file gossip.key',
    },
    {
      description: "One member's timeline in the last run, with probe evidence",
      command: '<%= config.bin %> explain latest --member 127.0.0.1:9002',
    },
  ]
  static mainFlags: readonly string[] = [
    'member',
    'at',
    'key-file',
    'namespace',
    'selector',
    'since',
    'html',
    'fail-on',
  ]
  static override args = {
    input: Args.string({
      description:
        'A run (latest by default), or logs, captures, folders and archives; - is stdin.',
      multiple: true,
      ignoreStdin: true,
    }),
  }
  static override flags = flagsOf(options)

  override async run(): Promise<ExplainResult> {
    const { args, flags } = await this.parse(Explain)
    const { keyFile, failOn, out, member, at, html, since, ...query } = valuesOf(options, flags)
    const pods = podQuery({ ...query, sinceMs: since })
    const inputNames = args.input ?? []
    const keys = await readGossipKeys(keyFile)
    const { receivePiped } = await import('../../explain/inputs/piped-files.ts')
    await using piped = await receivePiped(inputNames)
    const pipeCopies = piped.names.filter((name, index) => name !== inputNames[index])
    const diagnosed = await this.#diagnose(piped.names, {
      keys,
      pods,
      resultsDir: join(out, 'results'),
      names: new Map(pipeCopies.map((path) => [path, basename(path)])),
    })
    const { diagnosis, faults } = diagnosed
    const { parseAt, resolveMember } = await import('../../explain/member-and-time.ts')
    const again = [
      'swimbench explain',
      ...(piped.names !== inputNames || inputNames.length > LISTED_INPUTS_MAX
        ? ['…']
        : inputNames.map(shellWord)),
      ...(pods === undefined ? [] : podArguments(pods)),
      ...(keyFile === undefined ? [] : ['--key-file', shellWord(keyFile)]),
      ...(out === '.' ? [] : ['--out', shellWord(out)]),
    ].join(' ')
    await this.#report(html, {
      ...diagnosed,
      member: member === undefined ? undefined : resolveMember(member, diagnosis),
      atS: at === undefined ? undefined : parseAt(at, diagnosis),
      again,
    })
    exitWith(decide(diagnosisQuestion(diagnosis)), failOn === undefined ? [] : [failOn])
    const { explainResult } = await import('../../../analysis/explain/report/explain-result.ts')
    return explainResult(diagnosis, faults)
  }

  async #diagnose(inputs: readonly string[], options: ExplainOptions): Promise<Diagnosed> {
    const { diagnoseInputs } = await import('../../explain/explain-inputs.ts')
    const { readingProgress } = await import('../../explain/reading-progress.ts')
    const { keepHeapTight } = await import('../../explain/tight-heap.ts')
    keepHeapTight()
    using progress = readingProgress(process.stderr)
    const visibleProgress = this.jsonEnabled() ? undefined : progress
    return await diagnoseInputs(inputs, {
      ...options,
      onProgress: visibleProgress?.update,
      onCollect: visibleProgress?.collected,
      onPrompt: (text) => void (text !== '' && process.stderr.write(`kubectl: ${text}\n`)),
    })
  }

  async #report(
    html: string | undefined,
    { diagnosis, ...options }: Diagnosed & DocumentOptions,
  ): Promise<void> {
    const { diagnosisDocument } = await import(
      '../../../analysis/explain/report/diagnosis-document.ts'
    )
    if (html !== undefined) {
      const { incidentBlocks } = await import('../../../analysis/explain/report/incident-blocks.ts')
      const { exportPage } = await import('../../pages/write-report.ts')
      await exportPage(
        html,
        diagnosisDocument(diagnosis, { ...options, extras: incidentBlocks(diagnosis) }),
      )
    }
    if (this.jsonEnabled()) return
    await this.show(
      diagnosisDocument(diagnosis, options),
      html === undefined ? [] : [{ label: 'page', path: html }],
    )
  }
}

/** Returns the arguments that select the same pods again. */
function podArguments({ namespace, selector, context, sinceMs, save }: PodQuery): string[] {
  if (save !== undefined) return [shellWord(save)]
  const since = sinceMs === undefined ? undefined : writeDuration(sinceMs)
  return Object.entries({ namespace, selector, context, since }).flatMap(([name, value]) =>
    value === undefined ? [] : [`--${name}`, shellWord(value)],
  )
}
