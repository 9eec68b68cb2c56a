/** `swimbench flamegraph`: where a process's time or memory goes, function by function. */

import type { CaptureRecord } from '../../../../analysis/records/capture-record.ts'
import type { ProfileView } from '../../../../analysis/records/profile-report.ts'
import type { ProfileDiff } from '../../../../analysis/stacks/diff-profiles.ts'
import { foldersOf } from '../../../store/out-folders.ts'
import { subjectIn } from '../../../subjects/typed-commands.ts'
import { CaptureCommand } from '../../command-line/capture-command.ts'
import { captureArgumentFrom, targetArgs } from '../../flags/capture-flags.ts'
import { flagsOf } from '../../flags/option-flags.ts'
import { profileOptions, profileOptionsFrom } from '../../flags/profile-flags.ts'

type FileResult = {
  readonly profile: { readonly views: readonly ProfileView[] }
  /** Only for differential folded stacks, with the fields of `flamegraph diff`. */
  readonly diffs?: readonly Omit<ProfileDiff, 'frames' | 'threads'>[]
  readonly files: readonly string[]
}

export default class Flamegraph extends CaptureCommand {
  static override summary = 'Draw a flame graph of a member, a process or a saved profile.'
  static override description =
    'Starts a cluster of SUBJECT and profiles its members together, or profiles the process at ADDRESS. Unless you set them, the probe interval, frequency, members and duration are chosen for at least 1,000 samples. If the address is free or omitted, starts the built-in agent with peers. Writes results/<capture>/ (flamegraph.html, flamegraph.md, capture.json) and traces/<capture>/ (raw data, folded stacks, pprof, speedscope). Ctrl-C stops early and keeps the samples. The Node.js inspector port is open to all local users during the capture.\n\nFILE is pprof, a list of goroutines, perf.data, perf script output, folded stacks (also differential ones), speedscope JSON, a .cpuprofile, a .heapprofile or a DevTools trace. Its flame graph is written to results/comparisons/.'
  static override usage = 'flamegraph [SUBJECT | ADDRESS | FILE] [FLAGS]'
  static override examples = [
    '<%= config.bin %> flamegraph foca --open',
    {
      description: 'Profile one member during a rollout in a large cluster',
      command: '<%= config.bin %> flamegraph serf --peers 5000 --scenario churn',
    },
    {
      description: 'Show which code holds the memory of a member in a large cluster',
      command: '<%= config.bin %> flamegraph memberlist --memory --peers 10000',
    },
    {
      description: 'Draw a saved profile',
      command: '<%= config.bin %> flamegraph cpu.pprof',
    },
    {
      description: 'Profile any program on port 9000, including the time it is blocked',
      command: '<%= config.bin %> flamegraph :9000 --backend perf --off-cpu',
    },
    {
      description: 'Profile a new agent that joins a running swimbench cluster',
      command: '<%= config.bin %> flamegraph :9010 --join 127.0.0.1:9000 --probe-interval 20ms',
    },
  ]
  static mainFlags: readonly string[] = [
    'duration',
    'backend',
    'pid',
    'peers',
    'scenario',
    'off-cpu',
    'memory',
    'open',
  ]
  static override args = targetArgs
  static override flags = flagsOf(profileOptions)

  override async run(): Promise<CaptureRecord | FileResult> {
    const { args, values, given, faults } = await this.parseCapture(profileOptions)
    const source = await captureArgumentFrom(subjectIn(args), values, given)
    if ('file' in source) return this.#drawFile(source.file, values)
    const { recordProfile } = await import('../../../profiles/record-profile.ts')
    const { profileDocument } = await import(
      '../../../../analysis/profiles/report/profile-document.ts'
    )
    return this.capture(values, profileDocument, async (signal, observer) =>
      recordProfile({ ...profileOptionsFrom(values, source.request, signal), faults }, observer),
    )
  }

  async #drawFile(
    path: string,
    { out, open }: { readonly out: string; readonly open: boolean | undefined },
  ): Promise<FileResult> {
    const { drawProfileFile } = await import('../../../profiles/draw-profile-file.ts')
    const { pageIn, recordedFiles } = await import('../../../store/recorded-files.ts')
    const { document, views, diff, folder } = await drawProfileFile(path, foldersOf(out).resultsDir)
    const files = recordedFiles({ results: folder, traces: folder })
    await this.show(document, files)
    if (open) await this.openPage(pageIn(files, path))
    const result = { profile: { views }, files: files.map((file) => file.path) }
    if (diff === undefined) return result
    const { frames: _, threads: __, ...summary } = diff
    return { ...result, diffs: [summary] }
  }
}
