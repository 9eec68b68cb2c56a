/** The options that the `explain` command and the library's function share. */
import { duration, type Option, text } from '../machine/option.ts'
import type { InputOptions } from './read-inputs.ts'

const group = 'Kubernetes'

export const gossipKeyFile = text(
  'File with the gossip keys of an encrypted cluster (base64, as from serf keygen). For Docker Swarm, pass the dockerd log (usable for 12 hours after startup).',
  { placeholder: '<file>' },
)

/** None comes from options/common.ts, which loads the metric catalogue and would slow the start. */
export const explainOptions = {
  keyFile: gossipKeyFile,
  out: text('Folder that holds results/.', { default: '.', placeholder: '<folder>' }),
  namespace: text('Collect the pods of this namespace and their logs, with kubectl.', {
    char: 'n',
    placeholder: '<name>',
    group,
  }),
  selector: text('Collect only the pods with these labels.', {
    char: 'l',
    placeholder: '<labels>',
    group,
  }),
  context: text('The kubectl context, if not the current one.', { placeholder: '<name>', group }),
  since: duration('How far back to collect logs (default: 1h).', { group }),
  save: text('Keep the collection in this folder, to explain it again later.', {
    placeholder: '<folder>',
    group,
  }),
} satisfies Record<Exclude<keyof ExplainOptions, 'inputs' | 'signal' | 'onProgress'>, Option>

export type ExplainOptions = Pick<InputOptions, 'signal' | 'onProgress'> & {
  /** Logs, captures, folders and archives, or one run. Default: the latest run. */
  readonly inputs?: string | readonly string[] | undefined
  /** A file with the gossip keys, for captures of an encrypted cluster. */
  readonly keyFile?: string | undefined
  /** The folder that holds results/. Default: the working directory. */
  readonly out?: string | undefined
  /** Collects the pods of this Kubernetes namespace and their logs, with kubectl. */
  readonly namespace?: string | undefined
  /** Collects only the pods with these labels, such as `app=loki`. */
  readonly selector?: string | undefined
  /** The kubectl context. Default: the current one. */
  readonly context?: string | undefined
  /** How far back to collect logs, such as `30m`, or in milliseconds. Default: one hour. */
  readonly since?: string | number | undefined
  /** A new or empty folder that keeps the collection. */
  readonly save?: string | undefined
}
