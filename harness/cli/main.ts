#!/usr/bin/env node
/** The executable. It has no static imports, so that an unsupported Node gets a clear message. */
if (Number.parseInt(process.versions.node, 10) >= 26) {
  void start(process.argv.slice(2))
} else {
  process.stderr.write(
    `swimbench needs Node 26 or later, but ${process.execPath} is ${process.version}. Install a current version from https://nodejs.org/en/download\n`,
  )
  process.exitCode = 1
}

async function start([command = '', ...args]: readonly string[]): Promise<void> {
  // This comes before anything is written, even the compile cache.
  if (process.platform === 'linux' && process.env['SUDO_UID'] && process.geteuid?.() === 0)
    await (await import('../machine/sudo/become-user.ts')).becomeSudoUser()
  const { compileCache } = await import('../machine/files/user-cache.ts')
  // Shortens later starts. An unwritable folder only disables it.
  process.getBuiltinModule('node:module').enableCompileCache(compileCache())
  // Earlier versions left the cache open, and so does Node when it creates it.
  const { keepPrivate } = await import('../machine/files/private-cache.ts')
  keepPrivate()
  await (await import('../machine/files/abandoned-sides.ts')).removeAbandonedSides()
  const isHelp = args.some((word) => ['--help', '-h'].includes(word))
  if (mayBeOutdated(command, isHelp) && (await startNewerBuild())) return
  // packaging/bundle-commands.ts has the same commands. A bundle cannot print help.
  const bundled = ['explain', 'run', 'compare', 'bisect', 'report']
  const isBundled = import.meta.url.endsWith('.js') && bundled.includes(command)
  if (isBundled && !isHelp && !args.includes('help')) {
    const { runBundle } = await import('./command-line/run-bundle.ts')
    runBundle(command)
  } else {
    const commandLine = await import('./command-line/start.ts')
    await commandLine.start()
  }
}

/** Only the dist/ of a checkout can be. An installed package loads none of the code that finds out. */
function mayBeOutdated(command: string, isHelp: boolean): boolean {
  const { existsSync } = process.getBuiltinModule('node:fs')
  const has = (path: string): boolean => existsSync(new URL(`../../../${path}`, import.meta.url))
  if (!import.meta.url.endsWith('/dist/harness/cli/main.js') || !has('tsconfig.json')) return false
  // `explain` and help start no agent and must start quickly, so they check only once another command has found a change.
  return command === 'explain' || isHelp ? has('dist/rebuilt') : /^[a-z]/.test(command)
}

/** Hands the command to the build of the working tree. Returns false if this is that build. */
async function startNewerBuild(): Promise<boolean> {
  const { newerModule } = await import('../machine/own-build/current-build.ts')
  try {
    const main = await newerModule('harness/cli/main.js', (text) => console.error(text))
    if (main === undefined) return false
    await import(main)
  } catch (error) {
    const { describeFailure, printFailure } = await import('./command-line/failure.ts')
    const failure = describeFailure(error)
    process.exitCode = failure.exitCode
    printFailure(failure, error)
  }
  return true
}
