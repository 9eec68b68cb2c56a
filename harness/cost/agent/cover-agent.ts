/** The lines of our agent's source that its replay executes, from V8's own coverage. */
import { readFile } from 'node:fs/promises'
import type { Profiler } from 'node:inspector'
import { fileURLToPath } from 'node:url'
import type { CountedFunction } from '../../../analysis/cost/readers/parse-callgrind.ts'
import { COST_PHASES } from '../../../analysis/records/cost.ts'
import { temporaryFolder } from '../../machine/files/temporary-folder.ts'
import { sourceLocator } from '../../profiles/source-maps.ts'
import { type AgentWork, recordInto } from './count-agent.ts'
import { runJob } from './run-job.ts'

/** Each has one entry for each file of which anything ran. Throws like `countAgent`. */
export async function coverAgent({
  signal,
  ...setup
}: AgentWork): Promise<Record<'atStartUp' | 'inPhases', CountedFunction[]>> {
  await using folder = await temporaryFolder()
  const options = { folder: folder.path, signal }
  const { recordingPath } = await recordInto(setup, { phases: COST_PHASES }, options)
  const { result } = await runJob({ ...setup, kind: 'cover', recordingPath }, options)
  return {
    atStartUp: await Promise.all(result.atStartUp.map(executedIn)),
    inPhases: await Promise.all(result.inPhases.map(executedIn)),
  }
}

/** A line has run if its first character has. V8 lists each range before those inside it. */
async function executedIn({ url, functions }: Profiler.ScriptCoverage): Promise<CountedFunction> {
  const path = fileURLToPath(url)
  const text = await readFile(path, 'utf8')
  const hasRun = new Uint8Array(text.length)
  for (const { startOffset, endOffset, count } of functions.flatMap(({ ranges }) => ranges))
    hasRun.fill(Number(count > 0), startOffset, endOffset)
  const locate = sourceLocator()
  const file = path.replace(/\/dist(\/agent\/.*)\.js$/, '$1.ts')
  const hasMap = text.includes('//# sourceMappingURL=')
  let offset = 0
  const lines = text.split('\n').flatMap((content, index) => {
    const column = content.search(/[^\s}]/)
    const ran = column >= 0 && hasRun[offset + column] === 1
    offset += content.length + 1
    const position = ran ? locate({ url, line: index + 1, column: column + 1 }) : undefined
    // A line that the compiler has added has no place in the source.
    return position === undefined || (hasMap && position.url === url) ? [] : position.line
  })
  const counts = { instructions: 1, syscalls: 0, callers: new Map() }
  return { name: file, object: path, file, line: 0, ...counts, lines: new Map([[file, lines]]) }
}
