/** The step of action.yml that puts the report on the pull request. It edits only the comment that it wrote before. */
import { createHash } from 'node:crypto'
import { readFileSync } from 'node:fs'

type User = { readonly login: string; readonly type: string }
type Comment = { readonly id: number; readonly body: string; readonly user: User | null }

const PAGE_SIZE = 100
const TIMEOUT_MS = 30_000
const variable = (name: string): string => process.env[name] ?? ''
const issues = `/repos/${variable('GITHUB_REPOSITORY')}/issues`
/** Each workflow, job, matrix entry and step has a comment of its own. */
const place = ['GITHUB_WORKFLOW', 'GITHUB_JOB', 'SWIMBENCH_JOB_INDEX', 'GITHUB_ACTION'].map(
  variable,
)
const marker = `<!-- swimbench ${createHash('sha256').update(place.join('\0')).digest('hex')} -->`

function request(method: string, path: string, body?: string): Promise<Response> {
  return fetch(variable('GITHUB_API_URL') + path, {
    method,
    headers: { authorization: `Bearer ${variable('SWIMBENCH_TOKEN')}` },
    signal: AbortSignal.timeout(TIMEOUT_MS),
    ...(body !== undefined && { body: JSON.stringify({ body }) }),
  })
}

async function resultOf<Result>(response: Response): Promise<Result> {
  if (response.ok) return (await response.json()) as Result
  console.log(
    `::error::GitHub answered ${response.status} for the comment. Give the job the permission pull-requests: write, or set comment: false.`,
  )
  process.exit(1)
}

/** Anybody can copy the marker, so the author must match too. The token of a workflow or an app has no user. */
async function findOwnComment(number: number): Promise<Comment | undefined> {
  const response = await request('GET', '/user')
  const login = response.ok ? (await resultOf<User>(response)).login : undefined
  const isOwn = ({ body, user }: Comment): boolean =>
    body.startsWith(marker) && (login === undefined ? user?.type === 'Bot' : user?.login === login)
  for (let page = 1; ; page++) {
    const path = `${issues}/${number}/comments?per_page=${PAGE_SIZE}&page=${page}`
    const comments = await resultOf<Comment[]>(await request('GET', path))
    if (comments.some(isOwn) || comments.length < PAGE_SIZE) return comments.find(isOwn)
  }
}

const pull = JSON.parse(readFileSync(variable('GITHUB_EVENT_PATH'), 'utf8')).pull_request
if (pull !== undefined) {
  const body = `${marker}\n${readFileSync(variable('SWIMBENCH_REPORT'), 'utf8')}`
  const own = await findOwnComment(pull.number)
  const response = await (own === undefined
    ? request('POST', `${issues}/${pull.number}/comments`, body)
    : request('PATCH', `${issues}/comments/${own.id}`, body))
  const isFork = pull.head.repo?.full_name !== variable('GITHUB_REPOSITORY')
  if (isFork && response.status === 403)
    console.log('::notice::The token for a fork is read-only. The report is in the job summary.')
  else await resultOf(response)
}
