/** Recognizes files of other profilers that swimbench does not read, and says how to get one that it does. */

export type OtherFormat = {
  readonly name: string
  /** A command that converts FILE, to be piped into swimbench. */
  readonly converter?: string
  /** The remedy if there is no such command. */
  readonly advice?: string
}

const RECORD_AGAIN = 'Record the program again with swimbench flamegraph, or with perf record -g.'

const FORMATS: readonly (OtherFormat & { readonly start: RegExp })[] = [
  {
    start: /^FLR\0/,
    name: 'a Java Flight Recorder recording',
    converter: 'jfr print --events jdk.ExecutionSample --stack-depth 2048 FILE',
  },
  {
    // biome-ignore lint/suspicious/noControlCharactersInRegex: the header is the binary words 0, 3 and 0.
    start: /^(?:\0{8}\x03\0{15}|\0{4}\x03\0{7})/,
    name: 'a CPU profile of gperftools, which has addresses but no names',
    converter: 'go tool pprof -proto PROGRAM FILE',
  },
  {
    start: /^v8-version,|^shared-library,|^code-creation,/,
    name: 'a log of node --prof',
    converter: 'node --prof-process --preprocess FILE',
  },
  {
    start: /^(?:heap profile: +\d|(?!goroutine )\w+ profile: total \d|--- (?:contention|mutex):)/,
    name: 'the text form of a Go profile',
    advice: 'Fetch it again without ?debug=1, or convert it with go tool pprof -proto.',
  },
  {
    start: /^\s*<(?:\?xml|svg|!DOCTYPE|html)/i,
    name: 'a picture or a web page',
    advice: 'Pass the profile or the folded stacks from which it was drawn.',
  },
  {
    start: /^# (?:Samples: .* of events? |(?:Overhead|Children) +\w)/m,
    name: 'the output of perf report',
    advice: 'Pass perf.data, or the output of perf script.',
  },
  {
    start: /^\s*\{\s*"snapshot"\s*:/,
    name: 'a V8 heap snapshot',
    advice:
      'Record a sampling profile with node --heap-prof, or use swimbench flamegraph --memory.',
  },
  {
    start: /^\s*\{.{0,300}"mode"\s*:\s*"(?:wall|cpu|object)"/s,
    name: 'a profile of stackprof',
    converter: 'stackprof --stackcollapse FILE',
  },
  {
    start: /^\s*\{.*"(?:stackTable|preprocessedProfileVersion)"\s*:/s,
    name: 'a profile of the Firefox Profiler or samply',
    advice: RECORD_AGAIN,
  },
  {
    start: /^(?:# callgrind format|events: \w[\w ()]*$)/m,
    name: 'a Callgrind profile, which has calls but no stacks',
    advice: `Open it with callgrind_annotate. ${RECORD_AGAIN}`,
  },
  {
    start: /^ {8,14}\S+`\S.*\n {8,20}\d+\r?$/m,
    name: 'the output of DTrace',
    converter: 'stackcollapse.pl FILE',
  },
  {
    start: /^@\w*\[.{0,80}\n {4}\S/m,
    name: 'the output of bpftrace',
    converter: 'stackcollapse-bpftrace.pl FILE',
  },
  {
    start: /^Full thread dump /m,
    name: 'a thread dump of a JVM',
    converter: 'stackcollapse-jstack.pl FILE',
  },
]

export function otherFormatOf(head: string): OtherFormat | undefined {
  return FORMATS.find(({ start }) => start.test(head))
}
