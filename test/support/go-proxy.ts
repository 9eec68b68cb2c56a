/** Builds a file-based Go module proxy that serves memberlist releases made from Debian's source packages. */
import { execFileSync } from 'node:child_process'
import { cpSync, mkdirSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { GO_PATH, MODULE } from '../../harness/subjects/memberlist/library.ts'

const LIBRARY_VERSION = 'v1.0.0'

/** Returns the environment variables that make Go fetch its modules from `folder`, into a cache apart from the user's. */
export function goProxy(folder: string, releases: readonly string[]): Record<string, string> {
  const proxy = join(folder, 'proxy')
  const libraries = librariesOf(MODULE)
  const itself = join(GO_PATH, 'src', MODULE)
  for (const { name, source } of libraries) publish(proxy, name, LIBRARY_VERSION, source, [])
  const names = libraries.map(({ name }) => name)
  for (const version of releases) publish(proxy, MODULE, version, itself, names)
  return {
    GOPROXY: `file://${proxy}`,
    GOSUMDB: 'off',
    // Go reuses what it has compiled only for the same path.
    GOMODCACHE: resolve('node_modules/.cache/go-modules'),
  }
}

type Library = { readonly name: string; readonly source: string }

/** Lists the modules that a package depends on. Some are in its `vendor` folder. */
function librariesOf(name: string): Library[] {
  const query = ['list', '-deps', '-f', '{{if not .Standard}}{{.Dir}}{{end}}', name]
  const environment = { ...process.env, GO111MODULE: 'off', GOFLAGS: '', GOPATH: GO_PATH }
  const folders = execFileSync('go', query, { encoding: 'utf8', env: environment })
  const libraries = new Map<string, string>()
  for (const folder of folders.split('\n').filter(Boolean)) {
    const [, place = '', module = ''] =
      /^(.*\/(?:src|vendor)\/)([^/]+\/[^/]+\/[^/]+)/.exec(folder) ?? []
    if (module !== name) libraries.set(module, place + module)
  }
  return [...libraries].map(([module, source]) => ({ name: module, source }))
}

function publish(
  proxy: string,
  name: string,
  version: string,
  from: string,
  needs: readonly string[],
): void {
  // Go escapes capital letters in module paths, for case-insensitive file systems.
  const place = join(
    proxy,
    name.replace(/[A-Z]/g, (letter) => `!${letter.toLowerCase()}`),
    '@v',
  )
  const source = join(proxy, 'sources', name, version)
  cpSync(from, source, { recursive: true, dereference: true })
  const manifest = `module ${name}\n\ngo 1.17\n\n${needs.map((one) => `require ${one} ${LIBRARY_VERSION}\n`).join('')}`
  writeFileSync(join(source, 'go.mod'), manifest)
  mkdirSync(place, { recursive: true })
  writeFileSync(join(place, `${version}.mod`), manifest)
  writeFileSync(join(place, `${version}.info`), JSON.stringify({ Version: version }))
  const git = (...args: string[]) =>
    execFileSync('git', ['-C', source, '-c', 'user.name=a', '-c', 'user.email=a@b', ...args])
  git('init', '--quiet')
  git('add', '--all', '--force')
  git('commit', '--quiet', '--message', version)
  const archive = ['--format=zip', `--prefix=${name}@${version}/`]
  git('archive', ...archive, `--output=${join(place, `${version}.zip`)}`, 'HEAD')
}
