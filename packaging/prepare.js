/**
 * npm's `prepare` script: builds the package when it is installed from a git URL or a folder.
 * With `--packages` it only installs what a build needs, for `npm pack`, which builds before it runs this script.
 * Plain JavaScript, because the pinned Node may not be installed yet.
 */
import { execFileSync } from 'node:child_process'
import { existsSync } from 'node:fs'

/** Under `npm install --global`, npm would inherit the global prefix and skip devDependencies. */
function npm(...args) {
  const local = ['--global=false', '--location=project', `--prefix=${process.cwd()}`]
  execFileSync(process.execPath, [process.env.npm_execpath, ...args, ...local], {
    stdio: 'inherit',
  })
}

// For a global install from git, npm links its temporary clone into place and then deletes the clone.
const { _PACOTE_NO_PREPARE_: gitUrl, npm_config_global, npm_config_install_links } = process.env
if (gitUrl && npm_config_global === 'true' && npm_config_install_links !== 'true') {
  console.error('A global install from git needs: npm install -g --install-links git+URL')
  process.exit(1)
}

function installPackages() {
  // Executables are linked last, so an installation that was interrupted has none.
  if (existsSync('node_modules/.bin/esbuild')) return
  npm('ci', '--include=dev', '--no-audit', '--no-fund', '--dry-run=false')
}

if (process.argv.includes('--packages')) installPackages()
// setup.sh and `swimbench compare` run `npm ci`, then build in a step of their own.
else if (process.env.npm_command !== 'ci' && !existsSync('dist/harness/cli/main.js')) {
  installPackages()
  npm('run', 'build')
}
