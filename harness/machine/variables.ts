/**
 * The environment variables that may change a build or a member. Any variable may, so all count, with one exception for speed.
 * If the exceptions below are incomplete, that only costs a build.
 */
import { MASK, maskCommand } from './credentials.ts'
import { askGit } from './git.ts'

/** Shells and launchers set these for each process. The programs on `PATH` count instead of its text. */
const OF_PROCESS =
  /^(?:_|(?:OLD)?PWD|SHLVL|PATH|NODE|INIT_CWD|OCLIF_\w+|SWIMBENCH_(?!COLD$|WITHOUT_KEY$)\w+)$/
/** These differ between two terminals, logins or steps of a CI job. */
const OF_SESSION = [
  /^(?:__\w+|SHELL|PS\d|\w*PAGER|EDITOR|MANPATH|TMPDIR|INVOCATION_ID|JOURNAL_STREAM)$/,
  /^(?:LINES|COLUMNS|(?:LS_?|NO_|FORCE_|CLI)?COLOR(?:S|TERM|FGBG)?|(?:WAYLAND_)?DISPLAY|(?:GPG_)?TTY)$/,
  /^(?:STY|WINDOW(?:ID|PATH)?|XAUTHORITY|TERMINFO|TERMCAP)$|SESSION_(?:ID|KEY|MANAGER)$|_PID$/,
  /^(?:TERM|ITERM|TMUX|ZELLIJ|KITTY|ALACRITTY|WEZTERM|KONSOLE|GNOME|VTE|VSCODE|WT|WSL)(?:_|$)/,
  /^(?:SSH|SUDO|XDG(?!_(?:CONFIG|DATA)_HOME)|DBUS|SYSTEMD|DIRENV|FNM|ATUIN|GIT|GITHUB|RUNNER|ACTIONS|INPUT|CI)_/,
  /^(?:NODE_TEST_|NODE_COMPILE_CACHE|npm_(?!config_))/,
  // `npx` and `npm run` export these settings. Any other one is the user's.
  /^npm_config_(?:cache|(?:global|user)config|(?:global_|local_)?prefix|init_module|node_gyp|noproxy|npm_version|user_agent|yes)$/,
]
const NOT_BUILT_FROM = [':!*.md', ':!.github', ':!.gitlab-ci.yml']

/**
 * As `NAME=value`, sorted. The values may be secret. A variable of the session, or a credential, counts only if the project in
 * `repository` or its `commands` name it.
 */
export async function variablesOf(
  repository: string | undefined,
  commands: readonly (string | undefined)[] = [],
): Promise<string[]> {
  const settingOf = (name: string): string => `${name}=${process.env[name]}`
  const names = Object.keys(process.env).filter((name) => !OF_PROCESS.test(name))
  const incidental = names.filter(
    (name) =>
      OF_SESSION.some((pattern) => pattern.test(name)) ||
      maskCommand(settingOf(name)) === `${name}=${MASK}`,
  )
  const texts = [...commands, repository && (await mentionsIn(repository, incidental))]
  const named = new Set(texts.join('\n').match(/\w+/g))
  return names
    .filter((name) => named.has(name) || !incidental.includes(name))
    .sort()
    .map(settingOf)
}

/** The names that occur in the working tree, one on each line. If the search fails, any of them may. */
async function mentionsIn(repository: string, names: readonly string[]): Promise<string> {
  if (names.length === 0) return ''
  const search = ['grep', '--untracked', '--no-color', '--no-line-number', '-I', '-h', '-o', '-w']
  const patterns = names.flatMap((name) => ['-e', name])
  const args = [...search, '-F', ...patterns, '--', ...NOT_BUILT_FROM]
  const { ok, text, problem } = await askGit(repository, args)
  return ok || problem === '' ? text : names.join('\n')
}
