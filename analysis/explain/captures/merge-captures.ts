/**
 * Merges captures into one stream in time order. A first pass finds each capture's time span and clock offset. The
 * second keeps open only the captures that overlap.
 */

import { type Capture, CaptureReader, type CaptureSummary, type Frame } from './capture-reader.ts'
import { ClockSample, clockOffsets } from './clock-offsets.ts'
import { PacketFileParser } from './packet-file.ts'

/** A range of frames in time order. A file has several if captures were concatenated. */
export type Section = {
  readonly capture: number
  readonly firstFrame: number
  lastFrame: number
  fromS: number
  /** False for a file whose frames are in no order. */
  isSorted: boolean
  /** The seconds by which its clock is ahead. */
  offsetS: number
}

export interface FrameSink {
  add(frame: Frame, atS: number, capture: number): void
  /** No capture covers this time. */
  gap(fromS: number, toS: number): void
}

/** Frames from different interfaces or queues are out of order by less than this. */
export const BACKWARD_JUMP_S = 1
const SECTIONS_PER_CAPTURE_MAX = 32
/** Frames in no order are sorted in memory, this many at a time. */
const SORTED_FRAMES_MAX = 500_000
const GAP_S = 10

export async function mergeCaptures(
  captures: readonly Capture[],
  sink: FrameSink,
): Promise<{ readonly summaries: CaptureSummary[]; readonly sections: Section[] }> {
  const [firstCapture] = captures
  if (firstCapture && captures.length === 1 && (await isInOrder(firstCapture))) {
    const reader = new CaptureReader()
    for await (const chunk of firstCapture.open())
      for (const frame of reader.push(chunk)) sink.add(frame, frame.atS, 0)
    return { summaries: [reader.summary()], sections: [] }
  }
  const { summaries, sections } = await scanCaptures(captures)
  const cursors = sections
    .map((section) => new Cursor(captures[section.capture] as Capture, section))
    .sort((one, other) => other.atS - one.atS)
  let lastS = Number.NaN
  try {
    // The cursor with the earliest frame is the last.
    for (let cursor = cursors.pop(); cursor !== undefined; cursor = cursors.pop()) {
      if (cursor.atS - lastS > GAP_S && !cursor.isOpen && !cursors.some(({ isOpen }) => isOpen)) {
        sink.gap(lastS, cursor.atS)
      }
      lastS = cursor.atS
      if (!cursor.emitOne(sink) && !(await cursor.refill())) continue
      const { atS } = cursor
      cursors.splice(cursors.findLastIndex((other) => other.atS >= atS) + 1, 0, cursor)
    }
  } finally {
    for (const cursor of cursors) await cursor.close()
  }
  return { summaries, sections }
}

/** Much cheaper than `scanCaptures`, because it reads only timestamps. */
async function isInOrder(capture: Capture): Promise<boolean> {
  const order = { latestS: 0, isAscending: true }
  const parser = new PacketFileParser(({ atS }) => {
    order.isAscending &&= atS >= order.latestS - BACKWARD_JUMP_S
    order.latestS = Math.max(order.latestS, atS)
  })
  for await (const { buffer, byteOffset, length } of capture.open()) {
    parser.push(new Uint8Array(buffer, byteOffset, length))
    if (!order.isAscending) break
  }
  return order.isAscending
}

type SampledSection = Section & { readonly sample: ClockSample }

async function sectionsOf(
  source: Capture,
  capture: number,
  reader: CaptureReader,
): Promise<SampledSection[]> {
  const sections: SampledSection[] = []
  const open = (firstFrame: number, fromS: number): SampledSection => ({
    capture,
    firstFrame,
    lastFrame: firstFrame,
    fromS,
    isSorted: true,
    offsetS: 0,
    sample: new ClockSample(),
  })
  const wholeFile = { ...open(1, Infinity), isSorted: false }
  let [latestS, frames, reordered] = [Infinity, 0, 0]
  for await (const chunk of source.open()) {
    for (const frame of reader.push(chunk)) {
      const { atS, number } = frame
      if (atS < latestS - BACKWARD_JUMP_S && sections.length <= SECTIONS_PER_CAPTURE_MAX) {
        sections.push(open(number, atS))
        latestS = atS
      }
      frames += 1
      if (atS < latestS) reordered += 1
      latestS = Math.max(latestS, atS)
      wholeFile.fromS = Math.min(wholeFile.fromS, atS)
      wholeFile.lastFrame = number
      const section = sections.at(-1) as SampledSection
      section.lastFrame = number
      section.sample.add(frame)
    }
  }
  const isUnordered =
    sections.length > SECTIONS_PER_CAPTURE_MAX || (sections.length > 1 && reordered > frames / 2)
  return isUnordered ? [wholeFile] : sections
}

async function scanCaptures(captures: readonly Capture[]): ReturnType<typeof mergeCaptures> {
  const summaries: CaptureSummary[] = []
  const sections: SampledSection[] = []
  for (const [index, capture] of captures.entries()) {
    const reader = new CaptureReader()
    sections.push(...(await sectionsOf(capture, index, reader)))
    summaries.push(reader.summary())
  }
  const offsets = clockOffsets(sections.map(({ sample }) => sample))
  return {
    summaries,
    sections: sections.map(({ sample: _, ...section }, index) => ({
      ...section,
      offsetS: offsets[index] ?? 0,
    })),
  }
}

class Cursor {
  isOpen = false
  readonly #section: Section
  readonly #batches: AsyncGenerator<Frame[], void>
  #batch: Frame[] = []
  #next = 0

  constructor(capture: Capture, section: Section) {
    this.#section = section
    const batches = batchesOf(capture, section)
    this.#batches = section.isSorted ? batches : sorted(batches)
  }

  /** The corrected time of the next frame. */
  get atS(): number {
    return (this.#batch[this.#next]?.atS ?? this.#section.fromS) - this.#section.offsetS
  }

  /** Returns whether another frame is ready. */
  emitOne(sink: FrameSink): boolean {
    const frame = this.#batch[this.#next]
    if (frame !== undefined) sink.add(frame, this.atS, this.#section.capture)
    return ++this.#next < this.#batch.length
  }

  /** Returns false at the end of the section. */
  async refill(): Promise<boolean> {
    const next = await this.#batches.next()
    this.#batch = next.done ? [] : next.value
    this.#next = 0
    this.isOpen = !next.done
    return this.isOpen
  }

  async close(): Promise<void> {
    await this.#batches.return()
  }
}

async function* sorted(batches: AsyncIterable<Frame[]>): AsyncGenerator<Frame[], void> {
  const frames: Frame[] = []
  const take = () => frames.splice(0).sort((one, other) => one.atS - other.atS)
  for await (const batch of batches) {
    for (const frame of batch) frames.push(frame)
    if (frames.length >= SORTED_FRAMES_MAX) yield take()
  }
  if (frames.length > 0) yield take()
}

async function* batchesOf(
  capture: Capture,
  { firstFrame, lastFrame }: Section,
): AsyncGenerator<Frame[], void> {
  const reader = new CaptureReader()
  for await (const chunk of capture.open()) {
    const frames = reader
      .push(chunk)
      .filter(({ number }) => firstFrame <= number && number <= lastFrame)
    if (frames.length > 0) yield frames
    if (frames.at(-1)?.number === lastFrame) return
  }
}
