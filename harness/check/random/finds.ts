/** Stores failing schedules while the search goes on, so that none is lost if the search is killed. */
import { readdir } from 'node:fs/promises'
import { join } from 'node:path'
import type { Schedule } from '../../../analysis/check/random/schedule.ts'
import { getOrInsert } from '../../../analysis/records/get-or-insert.ts'
import { writeStored } from '../../store/json-files.ts'

const FIND_FILE = /^found-(\d+)\.json$/

/** Writes the file of the schedule's signature, and returns its path. */
export type StoreFind = (schedule: Schedule & { readonly signature: string }) => Promise<string>

/** The names of the finds in a result's folder. */
export async function listFinds(folder: string): Promise<string[]> {
  return (await readdir(folder).catch(() => [])).filter((name) => FIND_FILE.test(name))
}

/** A resumed search may not meet the same failures, so its numbers follow those of the earlier finds. */
export async function openFinds(folder: string): Promise<StoreFind> {
  const earlier = (await listFinds(folder)).map((name) => Number(FIND_FILE.exec(name)?.[1]))
  const firstNumber = Math.max(0, ...earlier) + 1
  const names = new Map<string, string>()
  return async (schedule) => {
    const name = getOrInsert(
      names,
      schedule.signature,
      () => `found-${firstNumber + names.size}.json`,
    )
    await writeStored(folder, name, schedule)
    return join(folder, name)
  }
}
