/**
 * The entry point of a process that draws charts. resvg aborts its process on some input, and echarts can loop, so
 * neither runs in the harness. For each line of stdin with a chart, it prints the SVG as JSON, and then the PNG in
 * base64, which is an empty line if this machine cannot produce PNGs.
 */
import { createInterface } from 'node:readline'
import { LIGHT } from '../../analysis/charts/palette.ts'
import { loadEcharts, renderSvg } from '../../analysis/charts/render-svg.ts'
import { pngOf } from './png.ts'

const WIDTH_PX = 960

// The harness quotes the last line of stderr, which would otherwise be Node's version.
process.on('uncaughtException', (error) => {
  process.stderr.write(`${String(error).split('\n')[0]}\n`, () => process.exit(1))
})

const print = (line: string) => new Promise((done) => process.stdout.write(`${line}\n`, done))

// The process may have been started before there is a chart.
await loadEcharts()

for await (const line of createInterface({ input: process.stdin })) {
  const svg = await renderSvg(JSON.parse(line), { palette: LIGHT, widthPx: WIDTH_PX })
  await print(JSON.stringify(svg))
  await print(Buffer.from((await pngOf(svg)) ?? []).toString('base64'))
}
