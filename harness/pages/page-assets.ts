/** Reads the assets that pages embed: the chart library and the scripts of `analysis/browser/`. */
import { readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import type { PageAssets } from '../../analysis/documents/page-assets.ts'
import { renderLivePage } from '../../analysis/documents/render/live-page.ts'
import { pageScript } from './page-script.ts'

export function readPageAssets(): PageAssets {
  return {
    echarts: readEcharts(),
    reportScript: pageScript('report-page'),
    flameGraphScript: pageScript('flame-graph-page'),
  }
}

/** Returns the live page with its scripts embedded. `hasHands` adds the fault injection controls. */
export function readLivePage(title: string, hasHands: boolean): string {
  return renderLivePage({
    title,
    hasHands,
    echarts: readEcharts(),
    script: pageScript('live-page'),
  })
}

function readEcharts(): string {
  const path = createRequire(import.meta.url).resolve('echarts/dist/echarts.min.js')
  return readFileSync(path, 'utf8')
}
