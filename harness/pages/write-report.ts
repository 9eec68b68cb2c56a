/** Writes reports as HTML and Markdown, and copies them to the paths that the user specified. */

import { basename, dirname, join } from 'node:path'
import type { Document, Link } from '../../analysis/documents/document.ts'
import { html } from '../../analysis/documents/escape.ts'
import { renderMarkdown } from '../../analysis/documents/render/markdown.ts'
import { renderPage } from '../../analysis/documents/render/page.ts'
import { messageOf } from '../machine/errors.ts'
import { exportTo, recognizeCopy, writeBesideRecord } from './export-file.ts'
import type { OutputOption } from './output-formats.ts'
import { readPageAssets } from './page-assets.ts'
import { printWarning, unlessFailing, type Warn, withinDeadline } from './rendering.ts'

/** The paths to which the report is copied, by format; `-` is stdout. */
export type Destinations = {
  readonly [Format in OutputOption]?: string | undefined
}

export type WrittenReport = {
  readonly document: Document
  readonly files: readonly Link[]
  readonly page: string
  /** Replaces the terminal report on stdout. */
  readonly output: string | undefined
}

/** `path` is undefined if the file was not requested, and `-` for stdout. */
type Output = {
  readonly label: string
  readonly content: string
  readonly path?: string | undefined
}

type NamedOutput = Output & { readonly name: string }

/** Renders a self-contained HTML page. If that fails, the page has only the headline and the reason. */
export function pageOf(document: Document, warn: Warn = printWarning): string {
  try {
    return withinDeadline(() => renderPage(document, readPageAssets()))
  } catch (error) {
    const problem = `the HTML page could not be produced: ${messageOf(error)}`
    warn(problem)
    const lines = [document.title, document.verdict?.word, document.verdict?.text, problem]
    return html`<!doctype html><meta charset="utf-8">${lines.map((line) => html`<p>${line}</p>`)}`
      .text
  }
}

/** Renders Markdown. If that fails, the text is the reason. */
export function markdownOf(document: Document, warn: Warn = printWarning): string {
  try {
    return withinDeadline(() => renderMarkdown(document))
  } catch (error) {
    warn(`the Markdown report could not be produced: ${messageOf(error)}`)
    return 'This report could not be produced. The output of the command gives the reason.\n'
  }
}

/** Writes a page to a path that the user named, or into a folder that may hold the user's files. */
export async function exportPage(path: string, document: Document): Promise<void> {
  await exportTo(path, pageOf(document))
}

/** Only for the folder of a result. */
export async function writePage(path: string, document: Document): Promise<void> {
  await writeBesideRecord(dirname(path), basename(path), pageOf(document))
}

/** Writes the page of a result that is already stored, so a failure is only a warning. */
export async function writeResultPage(path: string, document: () => Document): Promise<void> {
  await unlessFailing(basename(path), () => writePage(path, withinDeadline(document)))
}

/** Each of `extraFiles` is written to `name` in the folder, before anything is rendered, and copied to its `path`. */
export async function writeReport(
  document: Document,
  folder: string,
  destinations: Destinations,
  extraFiles: readonly NamedOutput[] = [],
): Promise<WrittenReport> {
  const store = async ({ label, name, content, path }: NamedOutput): Promise<Link> => {
    if (path !== undefined) await recognizeCopy(path, folder, name)
    await writeBesideRecord(folder, name, content)
    return { label, path: join(folder, name) }
  }
  const stored: Link[] = []
  for (const file of extraFiles) stored.push(await store(file))
  const reports = [
    { label: 'report', name: 'report.html', content: pageOf(document), path: destinations.html },
    {
      label: 'Markdown',
      name: 'report.md',
      content: markdownOf(document),
      path: destinations.markdown,
    },
  ]
  const files: Link[] = []
  for (const report of reports) {
    const file = await unlessFailing(report.name, () => store(report))
    if (file !== undefined) files.push(file)
  }
  const copies = await writeOutputs([...reports, ...extraFiles])
  return {
    files: [...files, ...stored, ...copies.files],
    output: copies.output,
    document,
    page: join(folder, 'report.html'),
  }
}

/** Writes the copies that the user asked for. */
export async function writeOutputs(
  outputs: readonly Output[],
): Promise<Pick<WrittenReport, 'files' | 'output'>> {
  const files: Link[] = []
  const printed: string[] = []
  for (const { label, path, content } of outputs) {
    if (path === '-') printed.push(content)
    else if (path !== undefined) {
      await exportTo(path, content)
      files.push({ label, path })
    }
  }
  return { files, output: printed.length === 0 ? undefined : printed.join('\n') }
}
