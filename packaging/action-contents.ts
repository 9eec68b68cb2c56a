/**
 * Fetches what the checkouts of the compared commits need: the files that a partial clone lacks, Git LFS files, and the
 * commits of submodules. Only the step that does this has the token. The next one runs the pull request's code.
 */

import { submodulesOf } from '../harness/building/checkout/submodules.ts'
import {
  askGit,
  FETCH_TIMEOUT_MS,
  fetchFrom,
  type GitLocation,
  type GitResult,
  hasCommit,
  shaOf,
  type Variables,
} from '../harness/machine/git.ts'
import { settingVariables } from '../harness/machine/git-variables.ts'

const { GITHUB_SERVER_URL, SWIMBENCH_TOKEN } = process.env
/** This many ids fit on any command line. */
const OBJECTS_PER_FETCH = 2000

/** Whether a command that reaches the remote succeeds. The token is needed if the checkout did not keep its credentials. */
export async function withAccess(
  run: (variables: Variables) => Promise<GitResult>,
): Promise<boolean> {
  if ((await run({})).ok) return true
  if (!SWIMBENCH_TOKEN) return false
  const key = `http.${GITHUB_SERVER_URL}/.extraheader`
  const header = `Authorization: Basic ${btoa(`x-access-token:${SWIMBENCH_TOKEN}`)}`
  // The empty value clears the checkout's own header, because GitHub refuses a request with two.
  const settings = [[key, ''] as const, [key, header] as const]
  return (await run(settingVariables(settings))).ok
}

/** `words` are the arguments of the commands. What cannot be fetched is left for them to report, as they may not need it. */
export async function fetchContents(words: readonly string[]): Promise<void> {
  const root = await askGit('.', ['rev-parse', '--show-toplevel'])
  if (!root.ok) return
  const commits = new Set<string | undefined>()
  for (const word of ['HEAD', ...words.map((one) => one.replace(/^--against=/, ''))])
    commits.add(await shaOf('.', word))
  for (const commit of commits) if (commit !== undefined) await complete(root.text, commit)
}

async function complete(location: GitLocation, commit: string): Promise<void> {
  if (!(await fetchObjects(location, commit))) return
  await fetchLfsFiles(location, commit)
  const gitDir = (await askGit(location, ['rev-parse', '--absolute-git-dir'])).text
  for (const { id, copies } of await submodulesOf(location, commit, { location, gitDir })) {
    const [copy] = copies
    if (copy === undefined) continue
    const isThere =
      (await hasCommit(copy, id)) ||
      (await withAccess((variables) => fetchFrom(copy, 1, [id], variables)))
    if (isThere) await complete(copy, id)
  }
}

/** Repeats until nothing is missing, because a fetched tree reveals further objects. */
async function fetchObjects(location: GitLocation, commit: string): Promise<boolean> {
  const list = ['rev-list', '--objects', '--no-object-names', '--missing=print', '--no-walk']
  // As git itself fetches an object on demand. Negotiation would take it for present, as its commit is.
  const fetch = ['-c', 'fetch.negotiationAlgorithm=noop', 'fetch', '--quiet', '--no-tags']
  const flags = ['--no-write-fetch-head', '--no-recurse-submodules', '--filter=blob:none']
  const requested = new Set<string>()
  for (;;) {
    const { ok, text } = await askGit(location, [...list, commit])
    const missing = text.match(/(?<=^\?)\w+$/gm)?.slice(0, OBJECTS_PER_FETCH) ?? []
    if (missing.length === 0) return ok
    if (missing.some((id) => requested.has(id))) return false
    for (const id of missing) requested.add(id)
    const args = [...fetch, ...flags, '--', 'origin', ...missing]
    await withAccess((variables) => askGit(location, args, variables, FETCH_TIMEOUT_MS))
  }
}

async function fetchLfsFiles(location: GitLocation, commit: string): Promise<void> {
  const search = ['grep', '--quiet', '-F', 'filter=lfs', commit, '--', ':(glob)**/.gitattributes']
  if (!(await askGit(location, search)).ok) return
  const args = ['lfs', 'fetch', 'origin', commit]
  await withAccess((variables) => askGit(location, args, variables, FETCH_TIMEOUT_MS))
}
