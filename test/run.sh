#!/usr/bin/env bash
# Every check of the project, on a fresh machine or a used one: installs what is missing, then format,
# lint, types, generated code, unit and property tests, the simulator, tests on a cluster of real daemons, the
# compatibility tests with the docker command, and the tests of networks on a virtual machine with IPVS.
# Ends by itself and cleans up, also when it fails.
#   test/run.sh               all
#   test/run.sh quick         the static checks, the unit tests that need no root and are not heavy, and 6 simulated histories
#   test/run.sh long          also a swarm of virtual machines, and the long form of other tests (several hours more)
# The last line is "N passed, N failed, N skipped".
set -uo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
# In a file, colours only hide what is said.
if [ ! -t 1 ]; then
  export NO_COLOR=1
  unset FORCE_COLOR
fi
reports=$(mktemp -d)
. test/steps.sh
lab_used=
vm_lab_used=
# The process group of the simulator, while it runs beside other tests.
simulator=

finish() {
  end_trees "${asides[@]}"
  [ -z "$simulator" ] || kill -- "-$simulator" 2>/dev/null
  [ -z "$vm_lab_used" ] || deploy/lab-vm.sh down >/dev/null 2>&1 || true
  [ -z "$lab_used" ] || deploy/lab.sh down >/dev/null 2>&1 || true
  [ -z "$lab_used" ] || SKEIN_LAB=b-${SKEIN_LAB:-skein} deploy/lab.sh down >/dev/null 2>&1 || true
  rm -rf "$reports"
}
trap finish EXIT
trap 'exit 130' INT TERM

# The simulator has virtual time, and tests on real daemons mostly wait. So it takes the processor time that they leave.
# start_simulator N runs its tests, and N histories of the whole control plane.
# Its tests have the seeds 1 to 12, so those histories begin at 13. A long search is `npm run sim -- --seeds 20000`.
start_simulator() {
  setsid chrt --idle 0 timeout --kill-after=30 6000 sh -c '
    # The kernel shares time between sessions first, whatever the class of their processes.
    echo 19 2>/dev/null >/proc/self/autogroup
    reports=$1 seeds=$2
    npx vitest run --config test/sim.config.ts --reporter=dot --reporter=json --outputFile.json="$reports/sim.1.json"
    echo $? >"$reports/sim.status"
    npm run --silent sim -- --from 13 --seeds "$seeds"' sh "$reports" "$1" >"$reports/sim.log" 2>&1 </dev/null &
  simulator=$!
}

await_simulator() {
  gate 'rest of the simulation' wait "$simulator"
  simulator=
  cat "$reports/sim.log"
  count sim "$(cat "$reports/sim.status" 2>/dev/null || echo 1)"
}

# HTTP and HTTP/2 differ most between versions of Node.js. So their tests also run on the newest long-term one, which is
# conda-forge's build here.
newest_node=/var/cache/skein-test/node-26
on_newest_node() {
  [ -x "$newest_node/bin/node" ] || { skip 'tests on Node.js 26' 'micromamba cannot install it here'; return; }
  mkdir "$reports/bin" && ln -s "$newest_node/bin/node" "$reports/bin/node"
  PATH=$reports/bin:$PATH suite node-26-unit 300 --config vitest.config.ts shared/rpc/
  PATH=$reports/bin:$PATH suite node-26-cluster 300 --config test/cluster.config.ts test/compat/any_node.test.ts
}

# Unit tests that have a long form. test/cluster.config.ts lists the others.
LONGER_UNITS=(test/fuzz/fuzz.test.ts test/compose/agreement.test.ts census.test.ts many_nodes.test.ts worker/proxy/test/)

generated_code_is_current() { npm run --silent generate:check; }
scripts_parse() { local script; for script in deploy/*.sh deploy/lab-vm/*.sh deploy/lab-vm/boot deploy/lab-vm/skeind deploy/debian/p* test/*.sh .ci/run; do bash -n "$script" || return 1; done; }

static_checks() {
  gate format npx biome format .
  gate lint npx biome lint --error-on-warnings .
  gate scripts scripts_parse
  gate types npm run --silent types
  gate 'generated code' generated_code_is_current
}

# prepare NAME FLAG
prepare() {
  timed "$1" deploy/prepare.sh "$2" || { echo "the machine could not be prepared"; echo "0 passed, 1 failed, 0 skipped"; exit 1; }
}

has_machines() { command -v qemu-system-x86_64 >/dev/null && command -v mmdebstrap >/dev/null; }

on_virtual_machine() {
  has_machines || { skip 'lab tests' 'qemu-system-x86 and mmdebstrap cannot be installed here'; return; }
  vm_lab_used=1
  if [ "$form" = long ]; then
    SKEIN_LONG_TESTS=1 suite lab 1500 --config test/lab.config.ts kernel_units
  else
    suite lab 1500 --config test/lab.config.ts kernel_units
  fi
}

# Three managers are too slow in qemu without KVM. User Mode Linux takes up to a quarter of an hour to build, once on each machine.
# Only the simulator runs beside these tests, because it gives way.
with_mirrors() {
  has_machines || { skip 'tests of mirrors' 'qemu-system-x86 and mmdebstrap cannot be installed here'; return; }
  gate 'User Mode Linux' deploy/lab-vm/uml.sh
  if [ "$form" = long ]; then
    SKEIN_LAB_VM_ENGINE=uml SKEIN_LONG_TESTS=1 suite mirrors 14400 --config test/lab.config.ts mirror_
  else
    SKEIN_LAB_VM_ENGINE=uml suite mirrors 1500 --config test/lab.config.ts mirror_faults
  fi
}

# The virtual machine has one processor. These tests take the others, and give way to it.
units_beside_machine() {
  renice -n 5 -p "$BASHPID" >/dev/null
  suite unit 1800 --config vitest.config.ts --project shared --project alone --project heavy
}

form=${1:-}
prepare prepare --dev
# These need only the npm packages. On a fresh machine they end while the test tools are fetched.
aside checks static_checks
prepare 'test tools' --test

# Node.js reads extra certificates at every start, which takes up to 80 ms. Only tests that ask npm's registry need them.
export SKEIN_NPM_CA_CERTS=${NODE_EXTRA_CA_CERTS:-}
unset NODE_EXTRA_CA_CERTS

if [ "$form" = quick ]; then
  aside histories gate histories npm run --silent sim -- --seeds 6
  suite unit 1800 --config vitest.config.ts --project shared --project alone
  rejoin checks
  rejoin histories
else
  rejoin checks
  suite kernel 1800 --config vitest.config.ts --project kernel
  aside units units_beside_machine
  on_virtual_machine
  rejoin units
  if [ "$form" = long ]; then start_simulator 400; else start_simulator 36; fi
  with_mirrors
  if [ "$form" = long ] && has_machines; then
    suite machines 1500 --config test/lab.config.ts machines.test
    suite small-server 2400 --config test/lab.config.ts small_server
    if command -v qemu-system-aarch64 >/dev/null; then
      suite arm64 3000 --config test/lab.config.ts arm64
    else
      skip 'tests on arm64' 'qemu-system-arm cannot be installed here'
    fi
  fi
  lab_used=1
  suite cluster 3600 --config test/cluster.config.ts
  on_newest_node
  await_simulator
  if [ "$form" = long ]; then
    SKEIN_LONG_TESTS=1 suite long-unit 1800 --config vitest.config.ts "${LONGER_UNITS[@]}"
    # These files take hours on a busy machine. The limit only ends a run that hangs.
    SKEIN_LONG_TESTS=1 suite force 28800 --config test/cluster.config.ts
  fi
fi

sum_up
