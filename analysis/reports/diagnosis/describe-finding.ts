/** A finding in words. */
import type { Diagnosis } from '../../diagnosis/diagnose.ts'
import { peersIn, spanOf } from '../../diagnosis/history/events.ts'
import { hostOf, isGeneratedId, parseAddress } from '../../diagnosis/history/labels.ts'
import type { Finding } from '../../diagnosis/model/finding.ts'
import { CAUSE_TEXTS, type TextContext, VARIANT_TEXTS } from './cause-texts.ts'
import { evidenceSummary } from './evidence-summary.ts'
import { namesText } from './evidence-text.ts'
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
  const parts = [evidenceSummary(finding, diagnosis), spanText(fromS, toS, diagnosis)]
  return {
    text: `${titleOf(finding)}: ${summary}${isCertain ? '' : ` (${caveatOf(finding)})`}`,
    evidence: parts.filter((part) => part !== '').join(', '),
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
  const name = readableName([member, ...aliases]) ?? member
  const other = name === member ? hostsIn(aliases).join(', ') : member
  return other && !parseAddress(name) && cause !== 'name-conflict' ? `${name} (${other})` : name
}

function readableName(labels: readonly string[]): string | undefined {
  return labels.find((label) => parseAddress(label) === undefined && !isGeneratedId(label))
}

/** Where to run a command. The port stays if it is all that tells members apart. */
function placeOf({ member, aliases }: Finding, members: ReadonlySet<string>): string {
  if (member === undefined) return 'any member'
  const host = hostOf(member)
  const isShared = [...members].some((other) => other !== member && hostOf(other) === host)
  return readableName([member, ...aliases]) ?? (isShared ? member : host)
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
    member: placeOf(finding, history.members),
    host: hostsIn(labels)[0] ?? 'HOST',
    hosts: namesText(hostsIn(labels)),
    port: port ?? 'PORT',
    portName: port === undefined ? 'the gossip port' : `port ${port}`,
    peers: namesText([...peersIn(evidence, member)].sort()),
    group: namesText(group),
    count: evidence.length,
  }
}
