/** The headings that are known. Each pattern matches a heading's words without its unit: `git commit` for `gitCommit`. */

const HEADINGS = {
  date: /\b(?:date|datetime|time ?stamp)\b|^(?:ts|day|when)$| at$/,
  clock: /^(?:t|time|epoch)$|\b(?:unix|epoch|start|end|sent|send|received|recv)\b/,
  /** Beside a latency, these may be the time since the recording began. */
  sinceStart: /^$|\b(?:offset|elapsed|since|uptime|begin|started|scheduled|intended|arrival)\b/,
  duration: /\b(?:elapsed|duration|took|wall|real|user|sys|total|cpu|build|runtime|latency)\b/,
  /** If these only rise, the rows were sorted by them. They are never a clock. */
  latency: /\b(?:rtt|latency|round ?trip(?: time)?|response time)$/,
  revision:
    /\b(?:commit|sha1?|rev|revision|version|release)(?: (?:id|hash|short))?$|^(?:git )?(?:hash|tag|ref)$/,
  stage: /^(?:phase|stage|step|milestone|optimi[sz]ation)$/,
  runLabel: /^(?:label|run (?:name|tag)|snapshot)$/,
  counter:
    /^(?:no|nr|id|i|idx|index|run|trial|iter(?:ation)?|rep(?:etition|eat)?|round|sample|seq(?:uence)?|seed|build|epoch|attempt|pid)(?: ?(?:id|no|nr|num(?:ber)?|label))?$| (?:id|number|index|idx)$|^(?:request|message|packet) tag$|^(?:run order|(?:order )?position)$/,
  /** These number the inputs of a benchmark, or perhaps its runs. */
  inputNumber: /^(?:input|(?:test )?case|problem|instance|query|puzzle) (?:id|number|index)$/,
  outcome:
    /^(?:(?:http )?status(?: ?code)?|(?:response|http) code|result|outcome|ok|success|passed|errors?|failed|exit ?(?:code)?|rc)$/,
  /** With `true` and `false` below them, these say whether a run succeeded. */
  check: /^(?:is )?(?:converged|solved|correct|completed|finished|succeeded)$/,
  note: /\b(?:notes?|comments?|remarks?|message|subject|description|change|author|branch|dirty|kept|checksum|port|weekday|thread name|(?:all|grp) threads)$/,
  /** These describe the source or the output of a run. Below `md5` or `dirty`, numbers are measurements. */
  fingerprint: /\b(?:sha256|sha512|md5|digest|checksum|fingerprint|dirty)\b/,
  name: /^(?:name|(?:bench(?:mark)?|test|(?:test )?case|scenario|method|function|op(?:eration)?|command|metric|query|workload|algo(?:rithm)?|endpoint|task|problem)(?: ?(?:name|id))?)$/,
  /** Results from different ones of these are never runs of one series. */
  variant:
    /^(?:platform|(?:go)?(?:os|arch)|cpu|gpu|device|compiler|runtime|backend|engine|executor|impl(?:ementation)?|lib(?:rary)?|lang(?:uage)?|framework|variant|mode|model|profile|config|strategy|dataset|suite|target|program|tool|kernel)(?: (?:name|model|type|id))?$/,
  /** A history can try another `strategy` in each row, but another one of these is no change of the program. */
  platform: /^(?:platform|(?:go)?(?:os|arch)|cpu|gpu|device|hardware)(?: (?:name|model|type))?$/,
  /** Each of these may have contributed one run. */
  source: /^(?:host|node|pod|member|machine|runner|server|run|trial)(?: ?name)?$/,
  /** The other end of a probe, or the member that sent it. */
  peer: /^(?:(?:remote|target|dest|dst|src|source|peer) ?)?(?:peer|host|node|pod|member|machine|server|client|agent|target|dest(?:ination)?|dst|src|source|remote|addr(?:ess)?|ip|instance|replica|from|to|url|region|zone|site)(?: ?(?:id|name|ip|addr(?:ess)?|port|index|number))?$/,
  /** A row failed if it has `true`, 1 or a message below one of these, and succeeded if it has `true` or 1 below the next. */
  failure:
    /^(?:(?:is|has|was|packet) )?(?:err|error|exception|fail(?:ed|ure)?|timeout|timed ?out|lost|loss|dropped)(?: (?:message|msg|reason|type|text|occurred))?$/,
  success:
    /^(?:(?:is|was) )?(?:ok|success(?:ful)?|reachable|alive|up|online|acked|answered|replied|received)$/,
  status: /\b(?:status|code)$|^state$/,
  setting:
    /^(?:(?:n|nb|num|number|no)(?: of)? ?)?(?:threads?|ranks|gpus|cpus|workers?|jobs|procs|processes|cores|clients|concurrency|connections|batch|gomaxprocs)(?: (?:count|size))?$|^param/,
  /** These bound the work of a run. */
  limit: /^(?:limit\b|(?:search )?depth$)|\b(?:limit|threshold)$/,
  /** A setting or a result: the `size` of an input, or of a binary. */
  amount:
    /^(?:n|k|num)\b|\b(?:size|len|length|dim|dimensions?|depth|nodes|members|peers|elements|items|rows|payload|scale|level|users)\b/,
  spread:
    /\b(?:std?(?: ?dev|err)?|sd|stdev|deviation|variance|mad|iqr|cv|z (?:value|score)|ci\d*|(?:score )?error(?! rate))\b/,
  derived: /\b(?:delta|diff|difference|vs|improvement|relative)\b/,
  extreme: /\b(?:min|max|minimum|maximum|low|high|lower|upper|lb|ub)\b/,
  centre: /\b(?:mean|avg|average|median|p50|estimate)\b/,
  memory: /\b(?:rss|mem|memory|heap)\b/,
  repetitions:
    /^(?:(?:n|num) )?(?:runs|iterations|iters|samples(?: taken)?|repeats|reps|repetitions|trials|loops|warmups?)$/,
  statistic: /\b(?:mean|avg|average|median|p\d\d+|best|peak|score)\b|\b(?:value|result)$/,
}

type Kind = keyof typeof HEADINGS

/** Whether the column's heading is of one of these kinds. */
export function isHeaded({ words }: { readonly words: string }, ...kinds: Kind[]): boolean {
  return kinds.some((kind) => HEADINGS[kind].test(words))
}
