/** The part of the Action's report that repeats random failures elsewhere. The runner's files are gone when it is read. */
import { readFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { parseSchedule } from '../analysis/check/random/schedule.ts'
import type { CheckResult, RandomFailure } from '../analysis/check/result.ts'
import { RANDOM } from '../analysis/conformance/guarantees.ts'
import { markdownFence } from '../analysis/documents/escape.ts'
import { plural } from '../analysis/formatting/format.ts'
import { shellWord } from '../analysis/formatting/shell-word.ts'
import { listFinds } from '../harness/check/random/finds.ts'
import { placeInTree, shaOf } from '../harness/machine/git.ts'

type Find = Pick<RandomFailure, 'file' | 'schedule' | 'repeat'>

/** What a comment has left after its two sections. */
const CHARS_MAX = 12_000
const FLAG = ' --schedule '

/** The failures of a check, worst first. If it was killed, they are those that its search had stored in `folder`. */
export async function findsOf(
  { cases }: Pick<CheckResult, 'cases'>,
  folder: string,
): Promise<Find[]> {
  const randomCase = cases.find(({ name }) => name === RANDOM)
  if (randomCase === undefined) return []
  if (randomCase.random !== undefined)
    return randomCase.random.failures.filter(({ against }) => against?.status !== 'known')
  return (await listFinds(folder)).flatMap((file) => {
    const parsed = parseSchedule(readFileSync(join(folder, file), 'utf8'))
    return parsed.ok
      ? { file, schedule: parsed.value, repeat: randomCase.repeat + FLAG + file }
      : []
  })
}

/** Makes the commands in `text` name the files that `repeatMarkdown` creates, instead of the runner's. */
export function withLocalFiles(text: string, finds: readonly Find[]): string {
  return finds.reduce(
    (result, find) =>
      result.replaceAll(find.repeat.slice(find.repeat.lastIndexOf(FLAG)), FLAG + localFile(find)),
    text,
  )
}

/** Empty without finds. A schedule is included whole or not at all. */
export async function repeatMarkdown(finds: readonly Find[]): Promise<string> {
  if (finds.length === 0) return ''
  const blocks: string[] = []
  for (const find of finds) {
    const save = `printf '%s\\n' ${shellWord(JSON.stringify(find.schedule))} > ${localFile(find)}`
    const block = markdownFence([save, withLocalFiles(find.repeat, [find])])
    if (blocks.join('').length + block.length <= CHARS_MAX) blocks.push(block)
  }
  const omitted = finds.length - blocks.length
  const rest = `${plural(omitted, 'schedule')} did not fit here. All are in the action's \`results\` folder.`
  const paragraphs = [
    '### Repeat on your machine',
    ...(await checkoutBlock()),
    ...blocks,
    ...(omitted > 0 ? [rest] : []),
  ]
  return `${paragraphs.join('\n\n')}\n\n`
}

/** A pull request is checked as GitHub's test merge, which its author's clone does not have. */
async function checkoutBlock(): Promise<string[]> {
  const sha = await shaOf('.', 'HEAD')
  if (sha === undefined) return []
  const place = await placeInTree('.')
  const enter = place === '' ? [] : [`cd ${shellWord(`./${place}`)}`]
  return [markdownFence([`git fetch origin ${sha} && git switch --detach FETCH_HEAD`, ...enter])]
}

function localFile({ file }: Find): string {
  return `swimbench-${basename(file)}`
}
