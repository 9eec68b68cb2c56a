/**
 * Runs under a launcher that may be npx. Calls `deprioritizeBystanders`, and prints the scheduling policies of its
 * grandparent's threads before, during and after. With the argument `exit`, it exits without disposing of the result.
 */
import { deprioritizeBystanders } from '../../harness/machine/bystanders.ts'
import { readProcess } from '../../harness/machine/process-info.ts'
import { policiesOf } from './thread-policies.ts'

const launcher = readProcess(process.ppid)?.parentPid ?? 0
const before = policiesOf(launcher)
const bystanders = deprioritizeBystanders()
const meanwhile = policiesOf(launcher)
if (process.argv[2] === 'exit') process.exit()
bystanders[Symbol.dispose]()
console.log(JSON.stringify({ before, meanwhile, after: policiesOf(launcher) }))
