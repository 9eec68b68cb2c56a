/**
 * Derives a label for the source of each log file from its path. Rotated files share a label; files from different
 * hosts do not.
 */

/** Words that name a program or a kind of file, not a host. */
const GENERIC_WORD =
  /^(?:consul|nomad|serf|alertmanager|loki|mimir|tempo|cortex|alloy|weaviate|dockerd?|metallb|speaker|memberlist|gossip|cluster|agent|server|client|app|main|service|daemon|syslog|messages|journal|logs?|std(?:out|err)|out(?:put)?|err(?:or)?|debug|current|previous|json|\d*)$/i
/** `/var/log/pods/NAMESPACE_POD_UID/CONTAINER/0.log` and `/var/log/containers/POD_NAMESPACE_CONTAINER-ID.log`. */
const POD_PATH =
  /(?:^|\/)(?:[^/_]+_([^/_]+)_[^/_]+\/[^/]+\/\d+\.log[^/]*|([^/_]+)_[^/_]+_[^/_]+-[\da-f]{64}\.log)$/
/** A folder for one period, such as an interval of `consul debug`. */
const PERIOD = /^(?:1\d{9}|(?:\w+=)?20\d\d-\d\d-\d\d(?:[T_ ]\d\d[\dZ:.+-]*)?)$/
const PACKED = /(?:\.(?:gz|zst|tar|tgz|zip)){1,3}$/i
const EXTENSION =
  /\.(?:log|txt|out|err|stdout|stderr|jsonl?|ndjson|csv|tsv)(?:[._-](?:\d[\dT_.:-]*|old|bak|txt))?$/i
const ROTATION =
  /(?:[._-](?:20\d\d-?\d\d-?\d\d[\dTZ_.:-]*|\d{10}|\d{13}|\d{19}|previous|prev|old)| \(\d+\)|(?: -)? copy)$/i

export function isGenericName(name: string): boolean {
  return (
    !/^\d+(?:[.-]\d+){3}$/.test(name) &&
    name.split(/[._-]/).every((word) => GENERIC_WORD.test(word))
  )
}

type LogPath = {
  readonly path: string
  readonly folders: readonly string[]
  readonly stem: string
  readonly pod: string | undefined
}

/** The label of each path. */
export function labelFiles(paths: Iterable<string>): Map<string, string> {
  const labels = new Map<string, string>()
  const byStem = Map.groupBy(Array.from(paths, parsePath), ({ stem }) => stem)
  for (const [stem, files] of byStem) {
    const folderLabels = distinctParts(files.map(({ folders }) => folders))
    for (const [at, { path, pod }] of files.entries()) {
      labels.set(path, pod ?? labelOf(stem, folderLabels[at] ?? '', byStem.size === 1))
    }
  }
  return labels
}

function labelOf(stem: string, folderLabel: string, isOnlyStem: boolean): string {
  const isNumberedHost = /[a-z]-?\d+$/i.test(stem)
  if (folderLabel === '' || (isNumberedHost && !isOnlyStem)) return stem
  return isOnlyStem || isGenericName(stem) ? folderLabel : `${folderLabel}/${stem}`
}

function parsePath(path: string): LogPath {
  const folders = path
    .split(/[/\\]/)
    .filter((part) => part !== '.')
    .map((part) => part.replace(PACKED, ''))
  const pod = POD_PATH.exec(folders.join('/'))
  // In a `consul debug` bundle, agent.json names the writer of consul.log.
  const name = (folders.pop() ?? '').replace(/^agent\.json$/, 'consul.log')
  // `syslog.1` and `consul.1.log` are rotated; `10.0.0.1.log` and `node.1.log` are hosts.
  const numbered = name.replace(EXTENSION, '').replace(ROTATION, '')
  const base = numbered.replace(/(?<=[a-z])\.\d+$/i, '')
  return {
    path,
    folders: folders.filter((folder) => !PERIOD.test(folder)),
    stem: (isGenericName(base) ? base : numbered) || name,
    pod: pod?.[1] ?? pod?.[2],
  }
}

/** Each path without the leading and trailing folders that all have in common. */
function distinctParts(paths: readonly (readonly string[])[]): string[] {
  const [first = []] = paths
  const isShared = (at: number): boolean => paths.every((path) => path.at(at) === first.at(at))
  let leading = 0
  while (leading < first.length && isShared(leading)) leading += 1
  let trailing = 0
  while (leading + trailing < first.length && isShared(-1 - trailing)) trailing += 1
  return paths.map((path) => path.slice(leading, path.length - trailing).join('/'))
}
