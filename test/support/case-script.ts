/** Builds the record of a conformance case step by step. Members a, b and c start with correct views. */
import type { ExpectationName } from '../../analysis/check/expectations.ts'
import { judgeCase } from '../../analysis/check/judge.ts'
import type { Limits } from '../../analysis/check/limits.ts'
import type { Judgement } from '../../analysis/check/result.ts'
import { MARKS } from '../../analysis/check/verdict.ts'
import { pairsOf } from '../../analysis/metrics/detection/member-lists.ts'
import type { MemberStatus, RunRecord } from '../../analysis/records/run-record.ts'
import type { Life, Mark, StateReport, TrafficSample } from '../../analysis/records/timeline.ts'

export const LIMITS: Limits = {
  detectionS: 10,
  repairS: 20,
  toleratedOutageS: 1,
  retentionS: 10,
  settleS: 2,
  trafficWindowS: 5,
  floodPacketsPerS: 1000,
  isCrashExempt: false,
  leavesBySignal: false,
}

/** Members are single letters, so `'ab'` means a and b. The first identity of a is `a1`. */
export class CaseScript {
  readonly #lives: Life[] = []
  readonly #reports: StateReport[] = []
  readonly #traffic: TrafficSample[] = []
  readonly #marks: Mark[] = []

  constructor(acquainted = 'abc') {
    for (const member of 'abc') this.start(-2, member, `${member}1`)
    this.report(-1, acquainted, acquainted, 'alive')
  }

  start(atS: number, member: string, identity: string, readyAtS: number | null = atS): this {
    this.#lives.push({
      member,
      name: member,
      identity,
      renewals: [],
      startedAtS: atS,
      readyAtS,
      exit: null,
    })
    return this
  }

  affect(atS: number, members: string): this {
    this.#marks.push({ name: MARKS.affected, atS, members: [...members] })
    return this
  }

  stop(
    atS: number,
    member: string,
    outcome: 'killed' | 'stopped' | 'died' = 'killed',
    code = 0,
  ): this {
    for (const life of this.#lives) {
      if (life.member === member) life.exit ??= { atS, outcome, code, signal: null }
    }
    return this.affect(atS, member)
  }

  report(
    atS: number,
    agents: string,
    members: string,
    status: MemberStatus,
    more: Partial<StateReport> = {},
  ): this {
    for (const pair of pairsOf([...agents], [...members])) {
      this.#reports.push({ ...pair, atS, status, identity: `${pair.member}1`, ...more })
    }
    return this
  }

  /** Each second, every member sends UDP packets of 100 bytes and one TCP packet. */
  send(fromS: number, toS: number, packets: number, tcpBytes = 100, packetBytes = 100): this {
    const volumes = {
      udp: { packets, bytes: packetBytes * packets },
      tcp: { packets: 1, bytes: tcpBytes },
    }
    for (let atS = fromS; atS < toS; atS++) {
      for (const member of 'abc')
        this.#traffic.push({ member, fromS: atS, toS: atS + 1, ...volumes })
    }
    return this
  }

  expect(fromS: number, toS: number, name: ExpectationName, members = ''): this {
    this.#marks.push(
      { name, atS: fromS, members: [...members] },
      { name: MARKS.end, atS: toS, members: [] },
    )
    return this
  }

  record(): RunRecord {
    const reports = this.#reports.toSorted((one, other) => one.atS - other.atS)
    return {
      outcome: 'complete',
      durationS: 100,
      faults: [],
      perAgent: [],
      warnings: [],
      marks: [...this.#marks, { name: MARKS.finished, atS: 100, members: [] }],
      timeline: { lives: this.#lives, reports, traffic: this.#traffic, isTruncated: false },
    }
  }

  judge(changes: Partial<RunRecord> = {}, exemption?: string): Judgement {
    return judgeCase({ ...this.record(), ...changes }, LIMITS, exemption)
  }
}
