#!/usr/bin/env bash
# Installs the npm packages (including a pinned Node) and the missing Debian packages, then builds.
#   ./setup.sh                everything that swimbench uses
#   ./setup.sh --tests        also the packages for `npm test`
#   ./setup.sh --full-tests   also those for `npm run test:full`: a browser, toolchains and servers
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")"

# Program or file, Debian package, purpose.
TOOLS=(
  "strace strace system call captures"
  "perf linux-perf CPU profiles and hardware counters"
  "valgrind valgrind instruction counts"
  "bpftrace bpftrace low-overhead system call timing"
)
TEST_TOOLS=(
  "git git comparison tests"
  "gcc gcc the C baseline"
  "/usr/include/stdio.h libc6-dev the C baseline"
  "python3 python3 the example member"
  "ip iproute2 network tests"
  "tcsh tcsh tests of remote login shells"
  "/usr/share/fonts/truetype/dejavu fonts-dejavu-core PNG chart tests"
)
FULL_TEST_TOOLS=(
  "chromium chromium HTML report tests"
  "serf serf tests against Serf"
  "/usr/bin/go golang-go tests against memberlist"
  "/usr/share/gocode/src/github.com/hashicorp/memberlist golang-github-hashicorp-memberlist-dev tests against memberlist"
  "tcpdump tcpdump packet capture tests"
  "git-lfs git-lfs checkout tests"
  "aarch64-linux-gnu-gcc gcc-aarch64-linux-gnu tests against arm64's headers"
  "/usr/aarch64-linux-gnu/include/stdio.h libc6-dev-arm64-cross tests against arm64's headers"
  "lsof lsof tests without /proc"
  "ssh openssh-client multi-host tests"
  "/usr/sbin/sshd openssh-server multi-host tests"
  "promtool prometheus tests of the alerting rules"
  "/usr/sbin/slurmctld slurm-wlm multi-host tests"
  "munge munge multi-host tests"
)
# Debian starts and enables a service when it installs one of these.
SERVICE_PACKAGES=(serf openssh-server prometheus slurm-wlm munge)
# The other devDependencies are needed to build, pack or profile.
TEST_NPM_PACKAGES=(@biomejs/biome @duckdb/node-api fast-check knip playwright-core)
scope=product
case "$*" in
  "") next="npx swimbench run --duration 30s" ;;
  --tests)
    TOOLS+=("${TEST_TOOLS[@]}")
    scope=tests
    next="npm test"
    ;;
  --full-tests)
    TOOLS+=("${TEST_TOOLS[@]}" "${FULL_TEST_TOOLS[@]}")
    scope=tests
    next="npm run test:full"
    ;;
  *)
    echo "usage: ./setup.sh [--tests | --full-tests]" >&2
    exit 2
    ;;
esac
# Kept in node_modules, so that they vanish with it.
STAMPS=node_modules/.cache/swimbench
# What the build reads. Folders are among it: a deleted file makes its folder newer.
SOURCES=(agent analysis harness packaging package-lock.json package.json tsconfig.json)

say() { printf 'setup: %s\n' "$*"; }
warn() { printf 'setup: %s\n' "$*" >&2; }
has() { [[ $1 == /* && -e $1 ]] || command -v "$1" >/dev/null 2>&1; }

require_npm() {
  if has npm && has node; then return; fi
  warn "npm is missing. Install Node (any version that runs npm will do):"
  warn "  sudo apt-get install nodejs npm    or    https://nodejs.org/en/download"
  exit 1
}

# Errors only: npm would warn about every package that wants a newer Node than the one npm runs on,
# although swimbench runs on the pinned one.
npm_ci() { npm ci --include=dev --no-audit --no-fund --loglevel=error; }

# npm cannot omit individual packages, so this installs from a reduced copy of the manifest.
# Versions still come from the lockfile.
npm_ci_without_tests() (
  staging=$(mktemp -d "$PWD/.setup-XXXXXX") || exit
  trap 'rm -rf "$staging"' EXIT
  if [[ -f .npmrc ]]; then cp .npmrc "$staging"; fi
  cp package.json package-lock.json "$staging" &&
    (cd "$staging" && npm pkg delete scripts "${TEST_NPM_PACKAGES[@]/#/devDependencies.}" && npm_ci) &&
    mkdir -p "$staging/node_modules" &&
    rm -rf node_modules &&
    mv "$staging/node_modules" .
)

install_packages() {
  local wanted install=npm_ci_without_tests stamp="$STAMPS/product-packages"
  # A checkout that has the test packages keeps them.
  if [[ $scope == tests || -f $STAMPS/packages ]]; then install=npm_ci stamp="$STAMPS/packages"; fi
  wanted=$(cksum package-lock.json package.json)
  if [[ -f $stamp && $(<"$stamp") == "$wanted" && -x node_modules/.bin/node ]]; then return; fi
  say "installing npm packages"
  if ! "$install"; then
    warn "npm ci failed; it needs the network, or a filled npm cache"
    exit 1
  fi
  mkdir -p "$STAMPS"
  printf '%s' "$wanted" >"$stamp"
}

# True on a CI runner, and in a container that has no service manager and forbids starting services.
may_install_services() {
  if [[ ${CI:-} == true ]]; then return; fi
  if has systemctl && [[ $(systemctl is-system-running 2>/dev/null) != offline ]]; then return 1; fi
  local policy=0 forbidden=101
  /usr/sbin/policy-rc.d ssh start >/dev/null 2>&1 || policy=$?
  [[ $policy -eq $forbidden ]]
}

install_tools() {
  if [[ $(uname -s) != Linux ]]; then return; fi
  local entry program package purpose missing=() packages=() services=()
  for entry in "${TOOLS[@]}"; do
    read -r program package purpose <<<"$entry"
    if has "$program"; then continue; fi
    if [[ " ${SERVICE_PACKAGES[*]} " == *" $package "* ]] && ! may_install_services; then
      services+=("$package")
      continue
    fi
    missing+=("$package ($purpose)")
    packages+=("$package")
  done
  if [[ ${#services[@]} -gt 0 ]]; then
    warn "not installing packages that start network services; their tests will be skipped"
    warn "to install them anyway: sudo apt-get install --no-install-recommends ${services[*]}"
  fi
  if [[ ${#packages[@]} -eq 0 ]]; then return; fi

  say "missing: $(printf '%s; ' "${missing[@]}" | sed 's/; $//')"
  if ! has apt-get; then
    warn "continuing without them; install the equivalent packages with your package manager"
    return
  fi
  local as_root=()
  if [[ $(id -u) -ne 0 ]]; then
    if has sudo && sudo -n true 2>/dev/null; then as_root=(sudo -n); else
      warn "continuing without them; to install them: sudo apt-get install ${packages[*]}"
      return
    fi
  fi
  say "running: ${as_root[*]:+sudo }apt-get install ${packages[*]}"
  local apt=("${as_root[@]}" env DEBIAN_FRONTEND=noninteractive apt-get)
  local install=("${apt[@]}" install -q -y --no-install-recommends)
  "${apt[@]}" update -q >/dev/null || true
  if "${install[@]}" "${packages[@]}" >/dev/null 2>&1; then return; fi
  # A package that this release lacks must not keep the others away.
  for package in "${packages[@]}"; do
    "${install[@]}" "$package" >/dev/null ||
      warn "$package could not be installed; continuing without it"
  done
}

# bpftrace finds system calls there; some machines come without it mounted.
mount_tracefs() {
  if ! has bpftrace || [[ $EUID -ne 0 || -e /sys/kernel/tracing/events ]]; then return; fi
  mount -t tracefs nodev /sys/kernel/tracing 2>/dev/null ||
    warn "/sys/kernel/tracing could not be mounted; bpftrace will not work"
}

build() {
  local stamp="$STAMPS/build"
  if [[ -f $stamp && -f dist/harness/cli/main.js &&
    -z $(find "${SOURCES[@]}" -newer "$stamp" -print -quit) ]]; then return; fi
  say "building"
  local begun times TIMEFORMAT='%0U + %0S'
  begun=$(mktemp)
  # Only the output of `time` is captured. The build's own goes to descriptors 3 and 4.
  if ! { times=$({ time npm run --silent build >&3 2>&4; } 2>&1); } 3>&1 4>&2; then
    warn "the build failed"
    exit 1
  fi
  mkdir -p "$STAMPS"
  # .ci/run scales its budget by these CPU seconds.
  echo $((times)) >"$stamp"
  # Sources that changed while it was building count as newer.
  touch -r "$begun" "$stamp"
  rm -f "$begun"
}

# npx remembers for ever that there was no program when it was run before this script.
link_program() {
  mkdir -p node_modules/.bin
  ln -sfn ../../dist/harness/cli/main.js node_modules/.bin/swimbench
}

require_npm
install_packages
install_tools
mount_tracefs
build
link_program
say "ready: $next"
