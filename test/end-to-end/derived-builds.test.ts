/** What a derived build takes from the folders and programs that the real tools have written. */
import assert from 'node:assert/strict'
import { realpathSync } from 'node:fs'
import { type TestContext, test } from 'node:test'
import { describeProgram } from '../../harness/building/identity/measured-program.ts'
import { withoutDefaultsOf } from '../../harness/building/project/cmake-options.ts'
import { configuredBuild } from '../../harness/building/project/configured-build.ts'
import { goBuild } from '../../harness/building/project/go-build.ts'
import { findProgram } from '../../harness/machine/command.ts'
import { commit, sh } from '../support/project-workshop.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'

const needs = (tool: string) => ({ skip: findProgram(tool) === undefined && `needs ${tool}` })

async function project(t: TestContext): Promise<string> {
  const folder = await temporaryFolder()
  t.after(() => folder[Symbol.asyncDispose]())
  return realpathSync(folder.path)
}

test(
  'CMake gets the options that the author chose, and no default of either side',
  needs('cmake'),
  async (t) => {
    const root = await project(t)
    const version = (on: string, type: string) => ({
      '.gitignore': 'build',
      'CMakeLists.txt': `cmake_minimum_required(VERSION 3.13)
      project(a NONE)
      set(usual_type ${type})
      if(NOT CMAKE_BUILD_TYPE)
        set(CMAKE_BUILD_TYPE "\${usual_type}" CACHE STRING "The type (of the build)" FORCE)
      endif()
      include(options.cmake)`,
      'options.cmake': `option(AUDIT "Audit (each) ping"\n ${on})
      option(TESTS "Tests" ON)
      option(TRACE "Trace")
      set(PEERS 3 CACHE STRING "Peers")
      set(DATA "\${CMAKE_SOURCE_DIR}/data" CACHE PATH "Data")
      mark_as_advanced(TESTS)`,
    })
    const options = async (...commits: string[]) => {
      const build = await withoutDefaultsOf(
        configuredBuild('build/a', root) ?? '',
        ['HEAD', ...commits].map((checkout) => ({ location: root, checkout })),
      )
      return /^cmake -S \. -B build (.*) && /.exec(build)?.[1]
    }
    const chosen = `-DCMAKE_PREFIX_PATH="$PWD"/deps -DPEERS='4 5' -DTESTS=OFF`
    commit(root, version('OFF', 'Release'))
    sh(root, `cmake -B build ${chosen}`)
    assert.equal(await options(), chosen)
    commit(root, version('ON', 'Debug'))
    sh(root, 'cmake -B build')
    assert.equal(await options(), `-DAUDIT=OFF -DCMAKE_BUILD_TYPE=Release ${chosen}`)
    assert.equal(await options('HEAD~1'), chosen)
    commit(root, { 'CMakePresets.json': '{"cacheVariables": {"TRACE": "ON"}}' })
    await assert.rejects(options('HEAD~1'), /presets set other variables/)
  },
)

test(
  'a Go build is not derived if -trimpath hides the variables that the linker set',
  needs('go'),
  async (t) => {
    const root = await project(t)
    commit(root, {
      'go.mod': 'module example.org/a\ngo 1.18\n',
      'main.go': 'package main\nvar edition = "plain"\nfunc main() { println(edition) }\n',
    })
    const build = async (flags: string, stamp = true) => {
      sh(root, `go build -trimpath -buildvcs=${stamp} -ldflags '${flags}' -o a .`)
      return (await describeProgram('./a', root)).program
    }
    const plain = await build('', false)
    assert.equal(await build('-s -w'), plain)
    assert.match(goBuild('./a', root) ?? '', /go build -trimpath -o \.\/a \.$/)
    await build('-s -w -X main.edition=audit')
    assert.equal(goBuild('./a', root), undefined)
    assert.notEqual(await build('-s -w -X main.edition=1'), plain)
  },
)
