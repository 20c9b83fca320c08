#!/usr/bin/env bash
# Every check of the project, on a fresh machine or a used one: installs what is missing, then format,
# lint, types, generated code, unit and property tests, the simulator, tests on a cluster of real daemons, the
# compatibility tests with the docker command, and the main job and a mirror on virtual machines.
# Ends by itself and cleans up, also when it fails.
# The last line is "N passed, N failed, N skipped".
set -uo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
# In a file, colours only hide what is said.
if [ ! -t 1 ]; then
  export NO_COLOR=1
  unset FORCE_COLOR
fi
. test/long_parts.sh

usage() {
  cat <<'TEXT'
usage: test/run.sh              the usual run
       test/run.sh quick        static checks, most unit tests, 6 histories
       test/run.sh long PART…   only these parts, with an hour for each
       test/run.sh long         the usual run and all parts: many hours

TEXT
  echo "The parts: ${LONG_PARTS[*]}" | fmt -w 80
}
refuse() { { echo "$1"; usage; } >&2; exit 2; }

form=${1:-}
parts=("${@:2}")
case $form in
  '' | quick) [ "${#parts[@]}" = 0 ] || refuse 'only the long run has parts' ;;
  long) for part in "${parts[@]}"; do printf '%s\n' "${LONG_PARTS[@]}" | grep -xF -- "$part" >/dev/null || refuse "no such part: $part"; done ;;
  -h | --help | help) usage; exit ;;
  *) refuse "no such run: $form" ;;
esac

reports=$(mktemp -d)
. test/steps.sh
# The process group of the simulator, while it runs beside other tests.
simulator=

# Tests end their own labs, unless they are killed. test/cluster/support/labs.ts has the prefixes.
end_labs() {
  local name state
  for name in {,{b..z}-}"${SKEIN_LAB:-skein}"; do
    [ ! -d "/var/lib/$name-lab-vm" ] || SKEIN_LAB=$name deploy/lab-vm.sh down
    [ ! -d "/var/lib/$name-lab" ] || SKEIN_LAB=$name deploy/lab.sh down
    for state in "/var/lib/$name-debian"{,[1-9]}; do
      [ ! -d "$state" ] || SKEIN_LAB=$name SKEIN_DEBIAN_HOST=${state##*-debian} test/install/debian_host.sh down
    done
  done
}

finish() {
  # shellcheck disable=SC2046
  end_trees $(jobs -p)
  [ -z "$simulator" ] || kill -- "-$simulator" 2>/dev/null
  [ "$form" = quick ] || end_labs >/dev/null 2>&1
  rm -rf "$reports"
}
trap finish EXIT
trap 'exit 130' INT TERM

# The simulator has virtual time, and tests on real daemons mostly wait. So it takes the processor time that they leave.
# This runs its tests, and 36 histories of the whole control plane.
# Its tests have the seeds 1 to 12, so those histories begin at 13. A long search is `npm run sim -- --seeds 20000`.
start_simulator() {
  setsid chrt --idle 0 timeout --kill-after=30 6000 sh -c '
    # The kernel shares time between sessions first, whatever the class of their processes.
    echo 19 2>/dev/null >/proc/self/autogroup
    reports=$1
    npx vitest run --config test/sim.config.ts --reporter=dot --reporter=json --outputFile.json="$reports/sim.1.json"
    echo $? >"$reports/sim.status"
    npm run --silent sim -- --from 13 --seeds 36' sh "$reports" >"$reports/sim.log" 2>&1 </dev/null &
  simulator=$!
}

await_simulator() {
  local process
  # From now on it gives way to nobody, or it would never end on a busy machine.
  echo 0 2>/dev/null >"/proc/$simulator/autogroup"
  for process in $(pgrep -s "$simulator"); do chrt --all-tasks --other --pid 0 "$process" 2>/dev/null; done
  gate 'rest of the simulation' wait "$simulator"
  simulator=
  cat "$reports/sim.log"
  count sim "$(cat "$reports/sim.status" 2>/dev/null || echo 1)"
}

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

# if_machines NAME COMMAND…
if_machines() {
  command -v qemu-system-x86_64 >/dev/null && command -v mmdebstrap >/dev/null ||
    { skip "$1" 'qemu-system-x86 and mmdebstrap cannot be installed here'; return; }
  "${@:2}"
}

prepare_tools() {
  prepare 'test tools' --test
  # Node.js reads extra certificates at every start, which takes up to 80 ms. Only tests that ask npm's registry need them.
  export SKEIN_NPM_CA_CERTS=${NODE_EXTRA_CA_CERTS:-}
  unset NODE_EXTRA_CA_CERTS
}

quick_run() {
  prepare prepare --dev
  # These need only the npm packages. On a fresh machine they end while the test tools are fetched.
  aside checks static_checks
  prepare_tools
  aside histories gate histories npm run --silent sim -- --seeds 6
  suite unit 1800 --config vitest.config.ts --project shared --project alone
  rejoin checks
  rejoin histories
}

usual_run() {
  prepare prepare --dev
  aside checks static_checks
  start_simulator
  prepare_tools
  rejoin checks
  suite kernel 1800 --config vitest.config.ts --project kernel
  # The next step's virtual machine has one processor, and these tests take the others.
  aside units suite unit 1800 --config vitest.config.ts --project shared --project alone --project heavy
  if_machines 'tests of IPVS' suite ipvs 1500 --config test/lab.config.ts kernel_units
  rejoin units
  if_machines 'tests on the mixed lab' suite mixed-lab 1800 --config test/lab.config.ts main_job
  # The tests together weigh as much as one of their daemons (deploy/lab-common.sh). With less, their clients starve.
  SESSION_NICE=-10 suite cluster 3600 --config test/cluster.config.ts
  await_simulator
}

if [ "$form" = quick ]; then
  quick_run
elif [ "${#parts[@]}" -gt 0 ]; then
  prepare_tools
else
  usual_run
  [ "$form" != long ] || parts=("${LONG_PARTS[@]}")
fi
for part in "${parts[@]}"; do long_part "$part"; done

sum_up
