/** A finding in words. */
import type { Diagnosis } from '../../diagnosis/diagnose.ts'
import { peersIn, spanOf } from '../../diagnosis/history/events.ts'
import { parseAddress } from '../../diagnosis/history/labels.ts'
import type { Finding } from '../../diagnosis/model/finding.ts'
import { CAUSE_TEXTS, type TextContext, VARIANT_TEXTS } from './cause-texts.ts'
import { countsText, namesText } from './evidence-text.ts'
import { settingsOf } from './product-settings.ts'
import { spanText } from './time-text.ts'

export type FindingText = {
  /** The member and the cause, in one line. */
  readonly text: string
  readonly evidence: string
  readonly confirm: string
  readonly fix: string
}

export function describeFinding(finding: Finding, diagnosis: Diagnosis): FindingText {
  const { cause, variant, isCertain, evidence } = finding
  const context = contextOf(finding, diagnosis)
  const { summary, confirm, fix } = {
    ...CAUSE_TEXTS[cause](context),
    ...(variant && VARIANT_TEXTS[variant](context)),
  }
  const { fromS, toS } = spanOf(evidence)
  const parts = [
    countsText(evidence),
    context.peers && `involving ${context.peers}`,
    spanText(fromS, toS, diagnosis),
  ]
  return {
    text: `${titleOf(finding)}: ${summary}${isCertain ? '' : ` (${caveatOf(finding)})`}`,
    evidence: parts.filter((part) => part !== '').join('; '),
    confirm,
    fix,
  }
}

/** Failed connections on a single link do not show which end is at fault. */
function caveatOf({ member, symptoms }: Finding): string {
  const [peer, ...others] = peersIn(symptoms, member)
  const isOneLink =
    symptoms.every(({ traits }) => traits.kind === 'stream') &&
    peer !== undefined &&
    others.length === 0
  return isOneLink ? `unconfirmed: the fault could also be at ${peer}` : 'unconfirmed'
}

/** `node-4 (10.88.0.4)`. */
function titleOf({ member, aliases, cause }: Finding): string {
  if (member === undefined) return 'Whole cluster'
  const other = parseAddress(member)
    ? aliases.find((alias) => parseAddress(alias) === undefined)
    : hostsIn(aliases).join(', ')
  return other && cause !== 'name-conflict' ? `${member} (${other})` : member
}

function hostsIn(labels: readonly string[]): string[] {
  return [...new Set(labels.flatMap((label) => parseAddress(label)?.host ?? []))]
}

function contextOf(finding: Finding, { history }: Diagnosis): TextContext {
  const { member, aliases, evidence, group = [] } = finding
  const settings = settingsOf(history.products)
  const labels = [member ?? '', ...aliases]
  const isConsulWan = settings.port === '8301' && evidence.every(({ traits }) => traits.isWan)
  const [known = settings.port] = labels.flatMap((label) => parseAddress(label)?.port ?? [])
  const port = isConsulWan ? '8302' : known
  return {
    ...settings,
    member: member ?? 'any member',
    host: hostsIn(labels)[0] ?? 'HOST',
    hosts: namesText(hostsIn(labels)),
    port: port ?? 'PORT',
    portName: port === undefined ? 'the gossip port' : `port ${port}`,
    peers: namesText([...peersIn(evidence, member)].sort()),
    group: namesText(group),
    count: evidence.length,
  }
}
