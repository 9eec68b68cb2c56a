/**
 * Git tells its hooks, its aliases and `rebase --exec` where the repository and the index are, through the environment.
 * Any git command that inherits those variables works on the user's repository, whichever folder it runs in. No child of
 * ours inherits them, because builds and members run git too.
 */

/** What `git rev-parse --local-env-vars` lists, and the two that only the hooks of a server get. */
const REPOSITORY_VARIABLES: ReadonlySet<string> = new Set([
  'GIT_ALTERNATE_OBJECT_DIRECTORIES',
  'GIT_COMMON_DIR',
  'GIT_CONFIG',
  'GIT_CONFIG_COUNT',
  'GIT_CONFIG_PARAMETERS',
  'GIT_DIR',
  'GIT_GRAFT_FILE',
  'GIT_IMPLICIT_WORK_TREE',
  'GIT_INDEX_FILE',
  'GIT_INTERNAL_SUPER_PREFIX',
  'GIT_NO_REPLACE_OBJECTS',
  'GIT_OBJECT_DIRECTORY',
  'GIT_PREFIX',
  'GIT_REPLACE_REF_BASE',
  'GIT_SHALLOW_FILE',
  'GIT_WORK_TREE',
  'GIT_NAMESPACE',
  'GIT_QUARANTINE_PATH',
])

const NUMBERED_SETTING = /^GIT_CONFIG_(?:KEY|VALUE)_\d+$/
/** One shell-quoted setting of `git -c`: `'key'='value'`, or `'key=value'` before git 2.31. */
const QUOTED_SETTING = /(?:'[^']*'|\\.|=)+/g

/** CI jobs pass these through the environment to reach private dependencies. None of them selects a repository. */
const ACCESS_SETTING =
  /^'?(?:(?:credential|http|protocol|safe|url)\.|core\.(?:sshcommand|askpass))/i

export function withoutRepositoryVariables(environment: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  const others = Object.entries(environment).filter(
    ([name]) => !REPOSITORY_VARIABLES.has(name) && !NUMBERED_SETTING.test(name),
  )
  return { ...Object.fromEntries(others), ...accessSettings(environment) }
}

function accessSettings(environment: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  const kept: NodeJS.ProcessEnv = {}
  let keptCount = 0
  for (let index = 0; index < Number(environment['GIT_CONFIG_COUNT']); index++) {
    const key = environment[`GIT_CONFIG_KEY_${index}`]
    if (key === undefined) break
    if (!ACCESS_SETTING.test(key)) continue
    kept[`GIT_CONFIG_KEY_${keptCount}`] = key
    kept[`GIT_CONFIG_VALUE_${keptCount}`] = environment[`GIT_CONFIG_VALUE_${index}`]
    keptCount++
  }
  if (keptCount > 0) kept['GIT_CONFIG_COUNT'] = String(keptCount)

  const quoted = environment['GIT_CONFIG_PARAMETERS']?.match(QUOTED_SETTING) ?? []
  const keptQuoted = quoted.filter((setting) => ACCESS_SETTING.test(setting))
  if (keptQuoted.length > 0) kept['GIT_CONFIG_PARAMETERS'] = keptQuoted.join(' ')
  return kept
}

/** Passes settings to git in its environment, after the inherited ones. On a command line, other users could read them. */
export function settingVariables(
  settings: readonly (readonly [key: string, value: string])[],
): Record<string, string> {
  const inherited = Number(accessSettings(process.env)['GIT_CONFIG_COUNT'] ?? 0)
  return Object.fromEntries([
    ['GIT_CONFIG_COUNT', String(inherited + settings.length)],
    ...settings.flatMap(([key, value], index) => [
      [`GIT_CONFIG_KEY_${inherited + index}`, key],
      [`GIT_CONFIG_VALUE_${inherited + index}`, value],
    ]),
  ])
}
