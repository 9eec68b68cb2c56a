/** Reads what pages carry inside: the library that draws charts, and the scripts of `analysis/browser/`. */
import { readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { extname } from 'node:path'
import type { PageAssets } from '../../analysis/reports/page-assets.ts'
import { renderLivePage } from '../../analysis/reports/render/live-page.ts'
import { pageScript } from './page-script.ts'

export function readPageAssets(): PageAssets {
  return {
    echarts: readEcharts(),
    reportScript: scriptOf('report-page'),
    flameGraphScript: scriptOf('flame-graph-page'),
  }
}

/** The same for the page of a cluster that lives. */
export function readLivePage(title: string, hasHands: boolean): string {
  return renderLivePage({
    ...{ title, hasHands },
    ...{ echarts: readEcharts(), script: scriptOf('live-page') },
  })
}

function readEcharts(): string {
  const path = createRequire(import.meta.url).resolve('echarts/dist/echarts.min.js')
  return readFileSync(path, 'utf8')
}

function scriptOf(name: string): string {
  const file = `../../analysis/browser/${name}${extname(import.meta.url)}`
  return pageScript(new URL(file, import.meta.url))
}
