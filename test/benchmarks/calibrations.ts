/** The error rates of verdicts, with all of their trials. The suite pins only the first trials; see `test/support/calibration.ts`. */
import { spawnSync } from 'node:child_process'

const args = ['test/main.ts', 'test/**/*.calibration.test.ts', ...process.argv.slice(2)]
const env = { ...process.env, FULL_CALIBRATION: '1' }
process.exitCode = spawnSync(process.execPath, args, { env, stdio: 'inherit' }).status ?? 1
