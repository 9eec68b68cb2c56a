/** The environment variables that may change a build or a member. */

/** These differ between two terminals, logins or steps of a CI job, or only change swimbench's own output. */
const OF_SESSION = [
  /^(?:_|__\w+|(?:OLD)?PWD|SHLVL|SHELL|PS\d|\w*PAGER|EDITOR|PATH|MANPATH|TMPDIR|INIT_CWD|NODE)$/,
  /^(?:LINES|COLUMNS|\w*COLOR\w*|\w*DISPLAY|\w*TTY|STY|WINDOW\w*|XAUTHORITY)$/,
  /^(?:TERM|ITERM|TMUX|ZELLIJ|KITTY|ALACRITTY|WEZTERM|KONSOLE|GNOME|VTE|VSCODE|WT_|WSL)/,
  /^(?:SSH|SUDO|XDG|DBUS|SYSTEMD|DIRENV|FNM|ATUIN|GIT|GITHUB|RUNNER|ACTIONS|INPUT|CI)_/,
  /^(?:SWIMBENCH_|OCLIF_|NODE_TEST_|NODE_COMPILE_CACHE|npm_|INVOCATION_ID$|JOURNAL_STREAM$)/,
  /SESSION_(?:ID|KEY|MANAGER)$|_PID$/,
]

/** As `NAME=value`, sorted, and without those of the session. The values may be secret. */
export function variablesThat(matter: (name: string) => boolean): string[] {
  return Object.keys(process.env)
    .filter((name) => matter(name) && !OF_SESSION.some((pattern) => pattern.test(name)))
    .sort()
    .map((name) => `${name}=${process.env[name]}`)
}
