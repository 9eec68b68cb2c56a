/** `swimbench explain`: why was it declared dead? */
import { Args, Flags } from '@oclif/core'
import type { Story } from '../../../analysis/figures/explaining/explain.ts'
import type { Finding } from '../../../analysis/figures/explaining/finding.ts'
import { parseDuration } from '../../machine/duration.ts'
import { UserError } from '../../machine/errors.ts'
import { ReportCommand } from '../command-line/report-command.ts'
import { gossipKeyFlag, readGossipKeys } from '../flags/gossip-keys.ts'
import { foldersOf, outFlag } from '../flags/run-flags.ts'

type Explained = {
  readonly accusations: number
  readonly members: number
  readonly findings: readonly Finding[]
}

/** More names are not written out again. */
const NAMED_MAX = 3

export default class Explain extends ReportCommand {
  static override summary = 'Say who is behind accusations: in logs, captures and runs.'
  static override description =
    'Reads logs of Serf, Consul, Nomad, Docker Swarm, MetalLB, Alertmanager, Loki and swim-rs, of one host or of many in one file, captures of tcpdump and Wireshark, and runs of swimbench, on any machine. Finds the few members that take part in most accusations, and says whether they were down, slow or hard to reach. What a log does not tell, such as who suspected by gossip, stays unknown.'
  static override usage = 'explain [RUN | FILE...] [FLAGS]'
  static override examples = [
    {
      description: 'Why does it flap? From the logs of some members, each as old as you like',
      command: '<%= config.bin %> explain consul-*.log',
    },
    {
      description: 'From packets: tcpdump -i any -w flap.pcap port 8301',
      command: '<%= config.bin %> explain flap.pcap --key-file gossip.key',
    },
    {
      description: 'All that was said of one member in the last run, with what probes say to it',
      command: '<%= config.bin %> explain latest --member 127.0.0.1:9002',
    },
  ]
  static override args = {
    what: Args.string({
      description: 'A run (latest by default), or any number of logs or captures; - is stdin.',
      multiple: true,
      ignoreStdin: true,
    }),
  }
  static override flags = {
    member: Flags.string({
      char: 'm',
      summary: 'Tell the story of this member.',
      helpValue: '<name>',
    }),
    at: Flags.string({
      summary: 'Tell step by step how the accusation nearest to this time came about.',
      helpValue: '<time>',
    }),
    'key-file': gossipKeyFlag,
    html: Flags.string({ summary: 'Write a page there.', helpValue: '<file>' }),
    out: outFlag,
  }

  override async run(): Promise<Explained> {
    const { args, flags } = await this.parse(Explain)
    const asked = args.what ?? []
    const keys = await readGossipKeys(flags['key-file'])
    const { receivePiped } = await import('../command-line/piped-files.ts')
    await using piped = await receivePiped(asked)
    const { names } = piped
    const { findStory } = await import('../../inspect/explain/find-story.ts')
    const story = await findStory(names, { ...foldersOf(flags.out), keys })
    const { explain } = await import('../../../analysis/figures/explaining/explain.ts')
    const { explanationDocument } = await import(
      '../../../analysis/reports/explanation-document.ts'
    )
    const { findingsOf } = await import('../../../analysis/figures/explaining/finding.ts')
    const { shellWord } = await import('../../../analysis/figures/shell-word.ts')
    const explanation = explain(story)
    const member = flags.member && (story.nameOf?.(flags.member) ?? flags.member)
    if (member !== undefined) refuseUnknown(member, story)
    const { 'key-file': keyFile, out } = flags
    const again = [
      ...['swimbench', 'explain'],
      ...(names !== asked || names.length > NAMED_MAX ? ['…'] : names.map(shellWord)),
      ...(keyFile === undefined ? [] : ['--key-file', shellWord(keyFile)]),
      ...(out === '.' ? [] : ['--out', shellWord(out)]),
    ].join(' ')
    const document = explanationDocument(explanation, {
      member,
      atS: flags.at === undefined ? undefined : timeIn(flags.at, story),
      again,
    })
    if (flags.html !== undefined) {
      const { writePage } = await import('../../records/write-page.ts')
      await writePage(flags.html, document)
    }
    await this.show(document, flags.html === undefined ? [] : [{ label: 'page', path: flags.html }])
    const { tally, members } = explanation
    return { accusations: tally.count, members, findings: findingsOf(explanation) }
  }
}

/** As times are shown: runs count from their beginning, logs and captures have a clock. */
function timeIn(text: string, { beganAtS, changes }: Story): number {
  if (beganAtS !== undefined) {
    const told = parseDuration(text.replaceAll(' ', ''))
    if (told.ok) return told.ms / 1000
    throw new UserError(`--at: ${text} is no time in a run`, {
      suggestion: 'Count from the beginning of its measured part, as in 12.3s.',
      exitCode: 2,
    })
  }
  // As `swimbench watch` shows it: local, and of the last day that there is.
  const [, hours, minutes, seconds] = /^(\d\d):(\d\d):(\d\d)$/.exec(text) ?? []
  if (hours !== undefined) {
    const at = new Date((changes.at(-1)?.atS ?? 0) * 1000)
    return at.setHours(Number(hours), Number(minutes), Number(seconds), 0) / 1000
  }
  const atMs = Date.parse(/Z|[+-]\d\d:?\d\d$/.test(text) ? text : `${text}Z`)
  if (!Number.isNaN(atMs)) return atMs / 1000
  throw new UserError(`--at: ${text} is no time that a log or a capture has`, {
    suggestion: "Write it as it is shown, in UTC: '2026-01-31 03:14:15'.",
    exitCode: 2,
  })
}

function refuseUnknown(member: string, { changes, label }: Story): void {
  const members = new Set(changes.flatMap((change) => [change.agent, change.member]))
  if (members.has(member)) return
  const some = [...members].slice(0, NAMED_MAX).join(', ')
  throw new UserError(`there is no member ${member} in ${label}`, {
    suggestion: `There are ${members.size}, such as ${some}.`,
    exitCode: 2,
  })
}
