# The steps of test/run.sh: how each is run, timed and counted. The caller makes the folder $reports.
tally=$(realpath "$(dirname "${BASH_SOURCE[0]}")/tally.mjs")
passed=0
failed=0
skipped=0
repeated=()
durations=()
# The process of each step that runs aside, by its name.
declare -A asides=()
# More files than these do not fail by chance.
MOST_AGAIN=4
# The status of timeout(1).
TIMED_OUT=124

say() { printf '\n== %s\n' "$*"; }

# timed NAME COMMAND…
timed() {
  local name=$1 began=$SECONDS status
  shift
  say "$name"
  "$@"
  status=$?
  durations+=("$(printf '%6d s  %s' $((SECONDS - began)) "$name")")
  printf '%s took %d s\n' "$name" $((SECONDS - began))
  return "$status"
}

# gate NAME COMMAND…: one check that passes or fails as a whole.
gate() {
  if timed "$@"; then passed=$((passed + 1)); else failed=$((failed + 1)); printf 'FAILED: %s\n' "$1"; fi
}

# aside NAME COMMAND…: runs steps in the background. `rejoin NAME` waits for them, prints their output and counts them.
aside() {
  local name=$1
  shift
  (
    passed=0 failed=0 skipped=0 repeated=() durations=()
    "$@"
    echo "passed=\$((passed + $passed)) failed=\$((failed + $failed)) skipped=\$((skipped + $skipped))" \
      "repeated+=(${repeated[*]@Q}) durations+=(${durations[*]@Q})" >"$reports/$name.counts"
  ) >"$reports/$name.log" 2>&1 </dev/null &
  asides[$name]=$!
}

rejoin() {
  wait "${asides[$1]}"
  unset "asides[$1]"
  cat "$reports/$1.log"
  if [ -s "$reports/$1.counts" ]; then
    . "$reports/$1.counts"
  else
    failed=$((failed + 1))
    printf 'FAILED: %s did not end\n' "$1"
  fi
}

# end_trees PROCESS…: also their descendants, because npm's shell passes no signal on.
end_trees() {
  local process children
  for process in "$@"; do
    mapfile -t children < <(pgrep -P "$process")
    kill "$process" 2>/dev/null
    end_trees "${children[@]}"
  done
}

# skip NAME REASON: a whole step that this machine cannot run counts as one.
skip() {
  say "$1: SKIPPED, $2"
  skipped=$((skipped + 1))
}

# suite NAME SECONDS --config FILE [FILTER…]: a vitest run.
# Failed files that test/second_try.mjs names run once more, from their beginning.
suite() {
  local name=$1 seconds=$2 status again
  shift 2
  timed "$name tests" reported "$seconds" "$reports/$name.1.json" "$@"
  status=$?
  mapfile -t again < <(node "$tally" again "$reports/$name.1.json")
  if [ "${#again[@]}" -gt 0 ] && [ "${#again[@]}" -le "$MOST_AGAIN" ] && [ "$status" -ne "$TIMED_OUT" ]; then
    repeated+=("${again[@]}")
    # Only the config is passed on, because a filter of the first run would select other files too.
    timed "$name tests, once more: ${again[*]}" reported "$seconds" "$reports/$name.2.json" "$1" "$2" "${again[@]}"
    status=$?
  fi
  count "$name" "$status"
}

# reported SECONDS REPORT ARGS…: vitest, to the terminal and into a report.
# It gets a session of its own, with the nice value SESSION_NICE, because the kernel shares time between sessions first.
reported() {
  local seconds=$1 report=$2
  shift 2
  setsid sh -c '{ echo "$0" >/proc/self/autogroup; } 2>/dev/null; exec "$@"' "${SESSION_NICE:-0}" \
    timeout --kill-after=30 "$seconds" npx vitest run "$@" --reporter=dot --reporter=json --outputFile.json="$report" &
  # Unlike a command in the foreground, this wait ends at Ctrl-C.
  wait $!
  local status=$?
  [ "$status" -ne "$TIMED_OUT" ] || printf '\nFAILED: the tests did not end within %s s\n' "$seconds"
  return "$status"
}

# count NAME STATUS: adds up the reports of a suite.
count() {
  local name=$1 status=$2 counts
  node "$tally" slowest "$reports/$name".*.json
  read -r -a counts < <(node "$tally" counts "$reports/$name".*.json)
  passed=$((passed + counts[0]))
  failed=$((failed + counts[1]))
  skipped=$((skipped + counts[2]))
  if [ "$status" -ne 0 ] && [ "${counts[1]}" -eq 0 ]; then
    failed=$((failed + 1))
    printf 'FAILED: %s tests ended with status %s\n' "$name" "$status"
  fi
}

# Prints the last lines. False if anything failed.
sum_up() {
  say "$SECONDS s in all"
  printf '%s\n' "${durations[@]}"
  node "$tally" failures "$reports"/*.[12].json
  [ "${#repeated[@]}" -eq 0 ] || printf '\nrun twice, look why: %s\n' "${repeated[*]}"
  printf '\n%d passed, %d failed, %d skipped\n' "$passed" "$failed" "$skipped"
  [ "$failed" -eq 0 ] && [ "$passed" -gt 0 ]
}
