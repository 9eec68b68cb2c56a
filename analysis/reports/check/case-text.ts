/** The wording of a case's result, shared by progress lines, reports and JUnit. */
import type { CaseEvent, CaseResult, Reason, Result } from '../../conformance/result.ts'
import { type Block, type Fact, presentOf, type Tone } from '../document.ts'

export const LOOKS: Readonly<Record<Result, { readonly mark: string; readonly tone?: Tone }>> = {
  passed: { mark: '✓', tone: 'good' },
  failed: { mark: '✗', tone: 'bad' },
  'not-guaranteed': { mark: '-' },
  inconclusive: { mark: '?', tone: 'attention' },
}

const ADVICE: Partial<Record<Reason, string>> = {
  'cpu-shortage': 'Stop other work on this machine, or lower --jobs.',
  'not-formed':
    'Each member must join through its seeds, and report every peer by address in a "member" event. Check that its output is flushed.',
  'no-effect':
    'If the implementation sends no such packets, exempt the case with --not-guaranteed.',
  exited: "The timeline page links to the member's output.",
  leak: 'If departed members are kept for longer by design, state that with --retention.',
}

/** `failed 3 of 3`. Inconclusive repeats are not counted. */
export function resultText(result: Result, runs: readonly { readonly result: Result }[]): string {
  if (result !== 'failed') return result
  const decided = runs.filter((run) => run.result !== 'inconclusive')
  return `failed ${decided.filter((run) => run.result === 'failed').length} of ${decided.length}`
}

export function eventFact({ atS, text }: CaseEvent): Fact {
  return [`${atS.toFixed(2)} s`.padStart('Expected'.length), text]
}

export function caseFacts({ expected, observed, exemption, reason, events }: CaseResult): Fact[] {
  const fact = (name: string, text: string | null | undefined): Fact | undefined =>
    text ? [name, text] : undefined
  return presentOf([
    fact('Expected', expected),
    fact('Observed', observed),
    ...events.map(eventFact),
    fact('Exempt', exemption),
    fact('Advice', exemption === null && reason !== null ? ADVICE[reason] : null),
  ])
}

export function repeatBlock({ repeat }: CaseResult): Block {
  return { kind: 'text', text: ['Repeat    ', { text: repeat, look: 'code' }], isUnbroken: true }
}
