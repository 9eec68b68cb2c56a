/** Serves the live page, which shows a running cluster and can let the user inject faults. */
import { readFileSync } from 'node:fs'
import { z } from 'zod'
import { liveUpdate, renderAside } from '../../../analysis/documents/render/live-page.ts'
import { liveDocument } from '../../../analysis/run/live/live-document.ts'
import { evidenceDocument, memberDocument } from '../../../analysis/run/live/live-member.ts'
import { aboutPath, evidencePath, type LiveNote } from '../../../analysis/run/live/live-state.ts'
import { messageOf } from '../../machine/errors.ts'
import { type PageContent, PageServer, type ServerAddress } from '../../machine/page-server.ts'
import { readLivePage } from '../../pages/page-assets.ts'
import type { Stage } from '../scenarios/scenario.ts'
import { ManualFaults } from './manual-faults.ts'
import type { LiveSource, Spectator } from './spectator.ts'

const [UPDATE_MS_MIN, UPDATE_MS_MAX] = [1000, 30_000]
/** The largest share of the harness's time that the page may take, however large the cluster is. */
const TIME_SHARE_MAX = 0.02
/** How long clients get to fetch the report after the run. A script that only reads the events may never do so. */
const REPORT_MS = { browser: 30_000, script: 5000 } as const
const HIDE_FILE_LINKS = '<style>#files, a[href="#files"] { display: none }</style>'
const NOTES_MAX = 100
const FINISH = z.object({ kind: z.literal('finish') })

export type LivePageOptions = {
  /** The command that opened the page. */
  readonly command: string
  /** Whether the user can inject faults from the page. */
  readonly hasHands: boolean
  /** The address to listen on; loopback by default. */
  readonly at?: ServerAddress | undefined
}

export class LivePage implements Spectator, AsyncDisposable {
  readonly #options: LivePageOptions
  readonly #warn: (text: string) => void
  readonly #pageHtml: string
  #notes: readonly LiveNote[] = []
  #server: PageServer | undefined
  #source: LiveSource | undefined
  #manualFaults: ManualFaults | undefined
  readonly #finish = new AbortController()
  #isOver = false
  #hasFailed = false
  /** The time spent on browsers' requests since the last update. */
  #requestTimeMs = 0
  #reportHtml = ''
  #client: keyof typeof REPORT_MS = 'script'
  /** The number of browsers that have not fetched the report yet. */
  #browsersWaiting = 0
  readonly #reportFetched = Promise.withResolvers<void>()

  /** `warn` is called once if the page cannot be updated. The cluster keeps running without it. */
  static async open(options: LivePageOptions, warn: (text: string) => void): Promise<LivePage> {
    const page = new LivePage(options, warn)
    const content: PageContent = {
      file(path) {
        const beganMs = performance.now()
        try {
          return page.#file(path)
        } finally {
          page.#requestTimeMs += performance.now() - beganMs
        }
      },
      heard: async (action) => {
        if (page.#manualFaults === undefined) return 'the cluster is still starting'
        if (page.#isOver) return 'the measurement has ended'
        if (!FINISH.safeParse(action).success) return page.#manualFaults.do(action)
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
    this.#pageHtml = readLivePage(`swimbench ${options.command}`, options.hasHands)
  }

  get finished(): AbortSignal | undefined {
    return this.#options.hasHands ? this.#finish.signal : undefined
  }

  get address(): string {
    return this.#server?.address ?? ''
  }

  /**
   * Shows the cluster until `signal` is aborted; its last state stays on the page. Faults are injected through `stage`.
   */
  enter(source: LiveSource, signal: AbortSignal, stage?: Stage): void {
    const { hasHands } = this.#options
    const manualFaults =
      hasHands && stage !== undefined
        ? new ManualFaults(stage, () => source.nowS() * 1000)
        : undefined
    this.#manualFaults = manualFaults
    this.#source = source
    this.#notes = []
    this.#isOver = false
    let pauseMs = UPDATE_MS_MIN
    const refresh = () => {
      const beganMs = performance.now()
      try {
        this.#update(source, manualFaults)
      } catch (error) {
        if (!this.#hasFailed) this.#warn(`The live page could not be updated: ${messageOf(error)}`)
        this.#hasFailed = true
      }
      const tookMs = performance.now() - beganMs + this.#requestTimeMs
      this.#requestTimeMs = 0
      // The pause at most doubles, so that a single slow update, such as the first, does not cause a long gap.
      const longestMs = Math.min(UPDATE_MS_MAX, 2 * pauseMs)
      pauseMs = Math.min(longestMs, Math.max(UPDATE_MS_MIN, tookMs / TIME_SHARE_MAX))
      timer = setTimeout(refresh, pauseMs)
    }
    let timer = setTimeout(refresh, 0)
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

  /** Replaces the live page with the report at `path`. */
  async end(path: string): Promise<void> {
    if (this.#server === undefined || this.#server.listening === 0) return
    this.#browsersWaiting = this.#server.listening
    // The server does not serve the report's files, so the links to them are hidden.
    this.#reportHtml = readFileSync(path, 'utf8').replace('</head>', `${HIDE_FILE_LINKS}</head>`)
    this.#server.send('end', {})
    using _timer = setTimeout(this.#reportFetched.resolve, REPORT_MS[this.#client])
    await this.#reportFetched.promise
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#server?.[Symbol.asyncDispose]()
  }

  #update(source: LiveSource, manualFaults: ManualFaults | undefined): void {
    if (this.#server === undefined || this.#server.listening === 0) return
    const state = source.look()
    const document = liveDocument(this.#options.command, state, this.#notes)
    const underWay = manualFaults?.underWay ?? []
    const update = liveUpdate(document, { members: state.members, underWay })
    this.#server.send('message', { ...update, remainingS: source.remainingS?.() })
  }

  #file(path: string): { readonly type: string; readonly text: string } | undefined {
    const html = (text: string) => ({ type: 'text/html', text })
    if (path === '') {
      this.#client = 'browser'
      return html(this.#pageHtml)
    }
    if (path === 'report' && this.#reportHtml !== '') {
      if (--this.#browsersWaiting === 0) this.#reportFetched.resolve()
      return html(this.#reportHtml)
    }
    if (path === 'scenario.ts' && this.#manualFaults !== undefined) {
      return { type: 'text/plain', text: this.#manualFaults.module }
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
