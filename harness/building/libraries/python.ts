/** Installs a member's library from PyPI into the build's own folder. */
import { join } from 'node:path'
import { runCommand } from '../../machine/command.ts'
import { versionIn } from '../../machine/tools/requirements.ts'
import { copyCheckout } from './checkout.ts'
import { condaInstall, systemInstall } from './install-advice.ts'
import type { Build } from './library.ts'
import type { Toolchain } from './toolchain.ts'

export const python: Toolchain = {
  name: 'Python',
  isRuntime: true,
  runsSource: true,
  findVersion: async (machine) =>
    versionIn((await machine.run('python3', ['--version']))?.text ?? ''),
  async missingTool(machine) {
    return (await machine.run('python3', ['-I', '-c', 'import pip']))?.code === 0
      ? undefined
      : 'pip'
  },
  install: (machine, minimum) =>
    condaInstall('python', `'python>=${minimum}' pip`) ??
    systemInstall(machine, 'python3 python3-pip', minimum, 'https://www.python.org/downloads/'),
  registryAdvice: 'Check the network and the package index: `python3 -m pip config list`.',
  failures: [
    ['old-toolchain', /requires a different Python: \S+ not in '>=([\d.]+)/],
    // pip ends with "No matching distribution" in this case too.
    [
      'unreachable-registry',
      /connection broken|Could not fetch URL|Max retries exceeded|Read timed out|\(from versions: none\)/,
    ],
    ['unknown-version', /Could not find a version|Invalid requirement/],
    ['incompatible-api', /File ".*member\.py"/],
  ],
}

/** The interpreter itself. A version manager's shim would add a shell to every member's start. */
export async function pythonExecutable(): Promise<string> {
  const { stdout } = await runCommand('python3', ['-c', 'import sys; print(sys.executable)'])
  return stdout.trim() || 'python3'
}

/** The pinned version must match the hashes in requirements.txt. */
export async function pipInstall(
  name: string,
  { source, scratch, output, run }: Build,
): Promise<void> {
  const install = (...args: string[]) =>
    run(
      'python3',
      ['-m', 'pip', 'install', '--quiet', '--retries=2', '--target', output, ...args],
      {
        PIP_DISABLE_PIP_VERSION_CHECK: '1',
        PIP_REQUIRE_VIRTUALENV: '0',
        PIP_USER: '0',
      },
    )
  if (source.from === 'checkout') {
    const copy = join(scratch, 'checkout')
    await copyCheckout(source.folder, copy)
    await install(copy)
  } else if (source.isPinned) {
    await install('--require-hashes', '--requirement', 'requirements.txt')
  } else {
    await install(`${name}==${source.version}`)
  }
}
