/** Finds the commit that a change is judged against, and fetches what a shallow clone lacks. Also a step of action.yml. */
import { existsSync, readFileSync } from 'node:fs'
import { commandWords } from '../harness/machine/command-words.ts'
import { askGit, fetchFrom, shaOf } from '../harness/machine/git.ts'
import { onlyOnce } from '../harness/machine/wait.ts'
import { fetchContents, withAccess } from './action-contents.ts'

type Branch = { readonly sha?: string; readonly ref?: string }
type PullRequest = { readonly base?: Branch; readonly head?: Branch; readonly merged?: boolean }

type GitHubEvent = {
  readonly pull_request?: PullRequest
  readonly merge_group?: { readonly base_sha?: string }
  readonly repository?: { readonly default_branch?: string }
  /** The pushed ref, and its commit before the push, which is all zeros for a new ref. */
  readonly ref?: string
  readonly before?: string
}

/** The job has checked out something other than its pull request, so any verdict would be about other commits. */
export class WrongCheckoutError extends Error {
  override readonly message: string =
    "The checkout does not have the pull request's commits. Run the workflow on pull_request, not on pull_request_target, and do not give actions/checkout the base branch as its ref."
}

const BASE = '{base}'
const PARENT = 'HEAD~1'
const SUBJECTS = { check: ['.'], compare: [BASE, 'HEAD'] }
const NAMES_CHECKOUT = /\{base\}|\bHEAD\b|^\.(?:\/|$)/
const DEPTHS = [50, 500, 50_000] as const
const { GITHUB_EVENT_NAME, GITHUB_EVENT_PATH = '' } = process.env
const event: GitHubEvent = existsSync(GITHUB_EVENT_PATH)
  ? JSON.parse(readFileSync(GITHUB_EVENT_PATH, 'utf8'))
  : {}
/** A fetch with a smaller depth than an earlier one would cut off commits again. */
let deepestFetch = 0

/**
 * The words of an input, with its default subject and with `{base}` replaced. A commit that cannot be fetched is left
 * for the command to report.
 */
export async function inputOf(command: keyof typeof SUBJECTS): Promise<string[]> {
  const input = commandWords(process.env[`SWIMBENCH_${command.toUpperCase()}`] ?? '')
  const words: string[] = []
  for (const given of [...(input[0]?.startsWith('-') ? SUBJECTS[command] : []), ...input]) {
    if (NAMES_CHECKOUT.test(given) && (await lacksPullRequest())) throw new WrongCheckoutError()
    const word = given.includes(BASE) ? given.replace(BASE, await findBase()) : given
    await fetchNamed(word.replace(/^--against=/, ''))
    words.push(word)
  }
  return words
}

const lacksPullRequest = onlyOnce(async (): Promise<boolean> => {
  const pull = event.pull_request
  const tip = pull?.head?.sha
  if (pull === undefined || tip === undefined || pull.merged) return false
  if ([await head(), ...(await parents())].includes(tip)) return false
  if (GITHUB_EVENT_NAME === 'pull_request_target') return (await forkFrom(tip)) !== tip
  // An earlier step may have rebased the pull request, so only a commit of the base branch is certainly wrong.
  return (await forkOfPullRequest(pull)) === (await head())
})

/** The last commit before all of the pull request's or the push's own. */
const findBase = onlyOnce(async (): Promise<string> => {
  const { pull_request: pull, merge_group: group, before } = event
  const [parent, merged] = await parents()
  const isTestMerge = merged !== undefined && merged === pull?.head?.sha
  if (isTestMerge) return PARENT
  let base: string | undefined
  if (pull !== undefined) base = (await forkOfPullRequest(pull)) ?? pull.base?.sha
  else if (group !== undefined) base = await forkFrom(group.base_sha)
  else if (before !== undefined) base = await baseOfPush(before)
  if (base === undefined || base === parent || base === (await head())) return PARENT
  return base.slice(0, 12)
})

/** The event's base commit can be older than the one on which the pull request was rebased, so its branch is preferred. */
async function forkOfPullRequest({
  base,
  head: own,
  merged,
}: PullRequest): Promise<string | undefined> {
  const fork = base?.ref && !merged ? await forkFrom(await tipOf(base.ref)) : undefined
  const hasBeenMergedSince = fork === own?.sha
  return fork === undefined || hasBeenMergedSince ? await forkFrom(base?.sha) : fork
}

/**
 * A push is judged from what its branch had before. If the branch is new, or has gained commits of the default branch by
 * a rebase or merge, it is judged from the last commit that it shares with the default branch.
 */
async function baseOfPush(before: string): Promise<string | undefined> {
  const earlier = /^0+$/.test(before) ? undefined : await forkFrom(before)
  const name = event.repository?.default_branch
  if (event.ref === `refs/heads/${name}`) return earlier
  const tip = name ? await tipOf(name) : ((await tipOf('main')) ?? (await tipOf('master')))
  if (name && tip === undefined) warnOfMissingCommits()
  const shared = await forkFrom(tip)
  if (shared === undefined || shared === (await head())) return earlier
  if (earlier === undefined) return shared
  const hadShared = (await askGit('.', ['merge-base', '--is-ancestor', shared, earlier])).ok
  return hadShared ? earlier : shared
}

/** The last commit that HEAD shares with `target`. Undefined if there is none, or if a forced push has removed `target`. */
async function forkFrom(target: string | undefined): Promise<string | undefined> {
  if (target === undefined) return undefined
  for (let attempt = 0; ; attempt++) {
    const { ok, text } = await askGit('.', ['merge-base', '--end-of-options', target, 'HEAD'])
    if (ok) return text
    const depth = DEPTHS[attempt]
    if (depth === undefined || !(await fetch(depth, target, await head()))) break
  }
  warnOfMissingCommits()
  return undefined
}

/** The step that runs the commands has no token. If its fetch fails, it finds the ref that the step before has left. */
async function tipOf(branch: string): Promise<string | undefined> {
  await fetch(DEPTHS[0], refspecOf(branch))
  return await shaOf('.', `refs/remotes/origin/${branch}`)
}

function refspecOf(branch: string): string {
  return `+refs/heads/${branch}:refs/remotes/origin/${branch}`
}

/** A shallow clone hides the parents of its commit from all commands but this one. */
async function parents(): Promise<string[]> {
  const [header = ''] = (await askGit('.', ['cat-file', 'commit', 'HEAD'])).text.split('\n\n')
  return header.match(/(?<=^parent )\w+$/gm) ?? []
}

async function fetchNamed(word: string): Promise<void> {
  const [, branch, steps] = /^(?:HEAD|origin\/([^~^]+))((?:[~^]\d*)*)$/.exec(word) ?? []
  if (steps === undefined || (await shaOf('.', word)) !== undefined) return
  const distances = steps.match(/[~^]\d*/g)?.map((step) => Number(step.slice(1) || 1)) ?? []
  const source = branch === undefined ? await head() : refspecOf(branch)
  const depth = distances.reduce((sum, one) => sum + one, 1)
  if (!(await fetch(depth, source))) warnOfMissingCommits()
}

const head = async (): Promise<string> => (await shaOf('.', 'HEAD')) ?? 'HEAD'

async function fetch(depth: number, ...sources: string[]): Promise<boolean> {
  deepestFetch = Math.max(deepestFetch, depth)
  return await withAccess((variables) => fetchFrom('.', deepestFetch, sources, variables))
}

function warnOfMissingCommits(): void {
  console.error(
    '::warning::Earlier commits could not be fetched. Give actions/checkout fetch-depth: 0.',
  )
}

if (import.meta.main) {
  try {
    await fetchContents([...(await inputOf('check')), ...(await inputOf('compare'))])
  } catch (error) {
    // The next step meets it too, and reports it in the comment.
    if (!(error instanceof WrongCheckoutError)) throw error
  }
}
