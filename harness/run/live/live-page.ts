/** A page on which a cluster lives, and on which somebody may take part. It is served for as long as there is something to see. */
import { readFileSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import { z } from 'zod'
import { liveDocument } from '../../../analysis/reports/live/live-document.ts'
import { evidenceDocument, memberDocument } from '../../../analysis/reports/live/live-member.ts'
import {
  aboutPath,
  evidencePath,
  type LiveNote,
} from '../../../analysis/reports/live/live-state.ts'
import { liveUpdate, renderAside } from '../../../analysis/reports/render/live-page.ts'
import { messageOf } from '../../machine/errors.ts'
import { type PageContent, PageServer, type ServerAddress } from '../../machine/page-server.ts'
import { readLivePage } from '../../records/page-assets.ts'
import type { Stage } from '../scenarios/scenario.ts'
import { ByHand } from './by-hand.ts'
import type { LiveSource, Spectator } from './spectator.ts'

const [UPDATE_MS_MIN, UPDATE_MS_MAX] = [1000, 30_000]
/** The page is to take no more of the time, however large the cluster is. */
const SHARE_MAX = 0.02
/** For browsers to ask for the report when all is over. */
const REPORT_MS = 5000
const WITHOUT_FILES = '<style>#files, a[href="#files"] { display: none }</style>'
const NOTES_MAX = 100
const FINISH = z.object({ kind: z.literal('finish') })

export type LivePageOptions = {
  /** Which one has opened it. */
  readonly command: string
  /** Whether whoever looks can do something to the cluster. */
  readonly hasHands: boolean
  /** On loopback when left out. */
  readonly at?: ServerAddress | undefined
}

export class LivePage implements Spectator, AsyncDisposable {
  readonly #options: LivePageOptions
  readonly #warn: (text: string) => void
  readonly #page: string
  #notes: readonly LiveNote[] = []
  #server: PageServer | undefined
  #source: LiveSource | undefined
  #hands: ByHand | undefined
  readonly #finish = new AbortController()
  #isOver = false
  #hasFailed = false
  /** For what browsers have asked since the last update. */
  #askedMs = 0
  #report = ''
  /** Who has not asked for the report yet. */
  #missing = 0
  readonly #fetched = Promise.withResolvers<void>()

  /** `warn` is told once when the page cannot be made: the cluster lives on without it. */
  static async open(options: LivePageOptions, warn: (text: string) => void): Promise<LivePage> {
    const page = new LivePage(options, warn)
    const content: PageContent = {
      file(path) {
        const beganMs = performance.now()
        try {
          return page.#file(path)
        } finally {
          page.#askedMs += performance.now() - beganMs
        }
      },
      heard: async (deed) => {
        if (page.#hands === undefined) return 'the cluster is still starting'
        if (page.#isOver) return 'the measurement has ended'
        if (!FINISH.safeParse(deed).success) return page.#hands.do(deed)
        page.#finish.abort()
        return undefined
      },
    }
    page.#server = await PageServer.open(content, options.at)
    return page
  }

  private constructor(options: LivePageOptions, warn: (text: string) => void) {
    this.#options = options
    this.#warn = warn
    this.#page = readLivePage(`swimbench ${options.command}`, options.hasHands)
  }

  get finished(): AbortSignal | undefined {
    return this.#options.hasHands ? this.#finish.signal : undefined
  }

  get address(): string {
    return this.#server?.address ?? ''
  }

  /** Shows it until the signal comes; what is shown stays. `stage`: to do something to it. */
  enter(source: LiveSource, signal: AbortSignal, stage?: Stage): void {
    const { hasHands } = this.#options
    const hands =
      hasHands && stage !== undefined ? new ByHand(stage, () => source.nowS() * 1000) : undefined
    this.#hands = hands
    this.#source = source
    this.#notes = []
    this.#isOver = false
    let pauseMs = UPDATE_MS_MIN
    const tell = () => {
      const beganMs = performance.now()
      try {
        this.#update(source, hands)
      } catch (error) {
        if (!this.#hasFailed) this.#warn(`The live page could not be updated: ${messageOf(error)}`)
        this.#hasFailed = true
      }
      const tookMs = performance.now() - beganMs + this.#askedMs
      this.#askedMs = 0
      // One that took long, as the first does, is no reason yet to be silent for long.
      const longestMs = Math.min(UPDATE_MS_MAX, 2 * pauseMs)
      pauseMs = Math.min(longestMs, Math.max(UPDATE_MS_MIN, tookMs / SHARE_MAX))
      timer = setTimeout(tell, pauseMs)
    }
    let timer = setTimeout(tell, 0)
    signal.addEventListener('abort', () => {
      clearTimeout(timer)
      this.#isOver = true
      this.#server?.send('finishing', {})
    })
  }

  note(text: string): void {
    if (this.#source === undefined) return
    this.#notes = [{ atS: this.#source.nowS(), text }, ...this.#notes].slice(0, NOTES_MAX)
  }

  /** The page becomes the report that lies there. */
  async end(path: string): Promise<void> {
    if (this.#server === undefined || this.#server.listening === 0) return
    this.#missing = this.#server.listening
    // Its files are out of reach for a page that was served.
    this.#report = readFileSync(path, 'utf8').replace('</head>', `${WITHOUT_FILES}</head>`)
    this.#server.send('end', {})
    await Promise.race([this.#fetched.promise, sleep(REPORT_MS)])
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#server?.[Symbol.asyncDispose]()
  }

  #update(source: LiveSource, hands: ByHand | undefined): void {
    if (this.#server === undefined || this.#server.listening === 0) return
    const state = source.look()
    const document = liveDocument(this.#options.command, state, this.#notes)
    const underWay = hands?.underWay ?? []
    const update = liveUpdate(document, { members: state.members, underWay })
    this.#server.send('message', { ...update, remainingS: source.remainingS?.() })
  }

  #file(path: string): { readonly type: string; readonly text: string } | undefined {
    const html = (text: string) => ({ type: 'text/html', text })
    if (path === '') return html(this.#page)
    if (path === 'report' && this.#report !== '') {
      if (--this.#missing === 0) this.#fetched.resolve()
      return html(this.#report)
    }
    if (path === 'scenario.ts' && this.#hands !== undefined) {
      return { type: 'text/plain', text: this.#hands.module }
    }
    const source = this.#source
    const state = source?.look()
    const address = path.slice(path.indexOf('-') + 1)
    const member = state?.members.find((one) => one.address === address)
    if (source === undefined || state === undefined || member === undefined) return undefined
    const details = source.details(address)
    if (path === aboutPath(address))
      return html(renderAside(memberDocument(state, address, details)))
    if (path !== evidencePath(address)) return undefined
    return html(renderAside(evidenceDocument(state, address, details)))
  }
}
