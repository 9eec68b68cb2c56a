/** The ancestry of a bisection's commits. */
import type { Bisection } from '../records/bisection.ts'

/** Replaces GOOD's hash in a graph. */
export const GOOD = 'GOOD'

/** A path through the graph, oldest first. `base` is the parent of its first commit; a root commit has none. */
export type Line = { readonly base: string | undefined; readonly shas: readonly string[] }

export class CommitGraph {
  /** Parents come before their children. Bases have no entry. */
  readonly #parents = new Map<string, readonly string[]>()
  readonly #known: ReadonlySet<string>

  constructor({ commits, bases = [] }: Pick<Bisection, 'commits' | 'bases'>) {
    this.#known = new Set([...commits, ...bases].map(({ sha }) => sha))
    for (const [index, { sha, parents }] of commits.entries()) {
      const shas = parents ?? [commits[index - 1]?.sha ?? GOOD]
      this.#parents.set(
        sha,
        shas.map((parent) => this.nameOf(parent)),
      )
    }
  }

  nameOf(sha: string): string {
    return this.#known.has(sha) ? sha : GOOD
  }

  parentsOf(sha: string): readonly string[] {
    return this.#parents.get(sha) ?? []
  }

  /** Includes the commit itself. */
  ancestorsOf(sha: string): Set<string> {
    const ancestors = new Set([sha])
    for (const one of ancestors) for (const parent of this.parentsOf(one)) ancestors.add(parent)
    return ancestors
  }

  /** The commits that `tip` has and `other` lacks, oldest first. */
  branchOf(tip: string, other: string): string[] {
    const [ancestors, shared] = [this.ancestorsOf(tip), this.ancestorsOf(other)]
    return [...this.#parents.keys()].filter((sha) => ancestors.has(sha) && !shared.has(sha))
  }

  /** The path to `tip` from its newest common ancestor with `other`. It takes first parents where there is a choice. */
  lineTo(tip: string, other: string): Line {
    const [ancestors, shared] = [this.ancestorsOf(tip), this.ancestorsOf(other)]
    const fork = [...this.#parents.keys()].findLast((sha) => ancestors.has(sha) && shared.has(sha))
    const afterFork = new Set([fork ?? GOOD])
    for (const [sha, parents] of this.#parents)
      if (parents.some((parent) => afterFork.has(parent))) afterFork.add(sha)
    const shas: string[] = []
    let base: string | undefined = tip
    while (base !== undefined && base !== fork && this.#parents.has(base)) {
      shas.push(base)
      const parents = this.parentsOf(base)
      base = parents.find((parent) => afterFork.has(parent)) ?? parents[0]
    }
    return { base, shas: shas.reverse() }
  }
}
