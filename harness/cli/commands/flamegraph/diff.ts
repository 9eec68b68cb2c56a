/** `swimbench flamegraph diff`: compares two profiles function by function. */
import { Args, Flags } from '@oclif/core'
import type { ProfileDiff } from '../../../../analysis/stacks/diff-profiles.ts'
import { foldersOf } from '../../../store/out-folders.ts'
import { ReportCommand } from '../../command-line/base-command.ts'
import { outFlag } from '../../flags/shared-flags.ts'

type DiffSummary = Pick<
  ProfileDiff,
  'title' | 'kind' | 'measure' | 'before' | 'after' | 'functions'
> & {
  /** For memory whose `functions` are shares: the same in bytes, or in bytes per second. */
  readonly inBytes?: Pick<ProfileDiff, 'measure' | 'functions'>
}

type DiffResult = { readonly files: readonly string[]; readonly diffs: readonly DiffSummary[] }

const BASELINE_HELP =
  'The baseline: a capture id or id prefix, "latest", a capture directory, or a profile file.'

export default class FlamegraphDiff extends ReportCommand {
  static override summary = 'Compare two profiles: a differential flame graph.'
  static override description =
    'Functions that grew are red and those that shrank are blue. Compares shares of busy time, or time per second with --per-second. Memory is compared in bytes. Functions are matched by name and file. Changes within sampling error are marked.'
  static override examples = [
    '<%= config.bin %> flamegraph diff 20261123-0914 20261123-0920',
    {
      description: 'Compare two Go profiles',
      command: '<%= config.bin %> flamegraph diff before.pprof after.pprof --open',
    },
    {
      description: 'Compare two files of folded stacks, and choose the output folder',
      command: '<%= config.bin %> flamegraph diff before.folded after.folded --to diff',
    },
  ]
  static override args = {
    before: Args.string({ description: BASELINE_HELP, required: true, ignoreStdin: true }),
    after: Args.string({
      description: 'The capture or file to compare with the baseline.',
      required: true,
      ignoreStdin: true,
    }),
  }
  static override flags = {
    to: Flags.directory({
      summary: 'Output directory (default: a directory in results/comparisons/).',
      helpValue: '<folder>',
    }),
    'per-second': Flags.boolean({
      summary: 'Compare time per second of capture instead of shares of busy time.',
    }),
    open: Flags.boolean({ summary: 'Open the flame graph in the browser.' }),
    out: outFlag,
  }

  override async run(): Promise<DiffResult> {
    const { args, flags } = await this.parse(FlamegraphDiff)
    const { diffStored } = await import('../../../profiles/diff-stored.ts')
    const { diffs, inBytes, documents, files } = await diffStored(args.before, args.after, {
      ...foldersOf(flags.out),
      to: flags.to,
      isPerSecond: flags['per-second'],
    })
    const pages = files.map((path) => ({ label: 'file', path }))
    for (const document of documents) await this.show(document, pages)
    if (flags.open && files[0] !== undefined) await this.openPage(files[0])
    const summaries = diffs.map(({ title, kind, measure, before, after, functions }, index) => {
      const sizes = inBytes[index]
      return {
        title,
        kind,
        measure,
        before,
        after,
        functions,
        ...(sizes && { inBytes: { measure: sizes.measure, functions: sizes.functions } }),
      }
    })
    return { files, diffs: summaries }
  }
}
