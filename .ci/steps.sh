# shellcheck shell=bash disable=SC2154
# Runs the steps of .ci/run: side by side, and each with a deadline. Their logs and results go to the folder $work.

is_in() { [[ " ${*:2} " == *" $1 "* ]]; }
line() { printf '%-18s %3d:%02d %s\n' "$1" $(($2 / 60)) $(($2 % 60)) "$3"; }
is_interrupted() { [ -e "$work/stop" ] || ! kill -0 $$ 2>/dev/null; }

# processes_of NAME GROUP: the live processes of a step. One that has left the process group still has the step's variable.
processes_of() {
  {
    ps -e -o pid=,pgid=,state= | awk -v group="$2" '$2 == group && $3 != "Z" { print $1 }'
    grep -lszxF "GATE_$$=$1" /proc/[0-9]*/environ | cut -d/ -f3 || true
  } | sort -nu | xargs
}

# end_processes NAME GROUP. SIGTERM lets a harness clean up, but ends neither a paused process nor one whose handler cannot run.
end_processes() {
  local signal pids pid
  for signal in TERM 0 KILL KILL; do
    pids=$(processes_of "$@")
    [ -n "$pids" ] || return 0
    if [ "$signal" = TERM ]; then
      echo "Ending the processes of $1:"
      # The name of a test's file comes after many flags.
      ps -ww -o pid,etime,time,args -p "$pids" | sed -E 's/(node)( -[^ ]+)+/\1/' | cut -c1-200 || true
    fi
    for pid in $pids; do kill -s "$signal" -- "$pid" "-$pid" 2>/dev/null || true; done
    sleep 1
  done
}

# Inside `if` or before `||`, bash would ignore `set -e` in the step. That holds for every caller of this function too.
step_process() {
  set +em
  export "GATE_$$=$1"
  (
    set -e
    is_in "$1" "${ALONE[@]}" || use_less_cpu
    is_in "$1" cost bounds long-cost distance || use_poison
    "step_$1"
  )
  local status=$?
  times >"$work/$1.times"
  [ ! -e "$work/$1.replay" ] || status=1
  exit "$status"
}

# supervise NAME SECONDS: runs a step, ends what it leaves behind, and sets `outcome` to ok, FAILED or TIMEOUT.
supervise() {
  local group due=$((SECONDS + $2))
  outcome=ok
  mkdir -p "$work/pipes"
  [ -p "$work/pipes/$1" ] || mkfifo "$work/pipes/$1"
  set -m
  step_process "$1" </dev/null &
  group=$!
  set +m
  while kill -0 "$group" 2>/dev/null && ! is_interrupted; do
    # A background step may get no CPU at all while the others run.
    if [ -e "$work/busy" ] && is_in "$1" "${BACKGROUND[@]}"; then due=$((SECONDS + $2)); fi
    if ((SECONDS > due)); then
      outcome=TIMEOUT
      echo "The step $1 has not ended within $2 s."
      break
    fi
    # Nothing writes to this pipe. `sleep` would start tens of thousands of processes in a run.
    read -r -t 0.25 <>"$work/pipes/$1" || true
  done
  end_processes "$1" "$group"
  if is_interrupted; then exit 130; fi
  [ "$outcome" = TIMEOUT ] || wait "$group" || outcome=FAILED
}

# Records a step's result and CPU time. Its output goes to a file, because a leaked process would keep a pipe open.
run_step() {
  local began=$SECONDS outcome cpu=
  supervise "$1" "${QUOIN_DEADLINE_SECONDS:-$((60 * $(deadline_minutes "$1")))}" >>"$work/$1.log" 2>&1
  # A program that lacks a privilege says so, and exits with 0.
  if [ "$outcome" = ok ] && grep -aq '^skipped: ' "$work/$1.log"; then outcome=SKIPPED; fi
  [ ! -e "$work/$1.times" ] ||
    cpu=$(awk -F'[ms ]+' 'NR == 2 { printf "(%d s of CPU time)", $1 * 60 + $2 + $3 * 60 + $4 }' "$work/$1.times")
  line "$1" $((SECONDS - began)) "$(printf '%-7s %s' "$outcome" "$cpu")" >"$work/$1.result"
}

run_alone() {
  printf '\n=== %s (%s)\n' "$1" "$(date +%H:%M:%S)"
  : >"$work/$1.log"
  run_step "$1" &
  tail -n +1 -s 0.2 -f --pid=$! "$work/$1.log"
  wait $!
  echo "=== $(cat "$work/$1.result")"
}

# Runs each of these steps that no other lane has taken. A step's output appears in one piece when it ends.
run_lane() {
  local name
  for name in "$@"; do
    mkdir "$work/$name.taken" 2>/dev/null || continue
    run_step "$name"
    (flock 9 && printf '\n=== %s\n' "$name" && cat "$work/$name.log" && echo "=== $(cat "$work/$name.result")") 9>"$work/output.lock"
  done
}

# Two lanes run the wide steps. The first to finish starts on the narrow steps, and the second adds two more lanes for those.
run_foreground() (
  for _ in 1 2; do
    (
      run_lane "${wide[@]}"
      if ! mkdir "$work/first-lane" 2>/dev/null; then run_lane "${narrow[@]}" & fi
      run_lane "${narrow[@]}"
      wait
    ) &
  done
  wait
)

run_background() {
  renice -n 19 "$BASHPID" >/dev/null
  for _ in 1 2; do run_lane "${background[@]}" & done
  wait
}

# A reader who sees only the end of the output must still learn what has failed.
explain_failure() {
  local start
  printf '\n=== why %s failed\n' "$1"
  start=$(grep -a -n -m 1 'failing tests:\|^The step .* has not ended\|^skipped: ' "$2" | cut -d: -f1) || true
  if [ -n "$start" ]; then sed -n "$((start > 10 ? start - 10 : 1)),+90p" "$2"; else tail -n 40 "$2"; fi | cut -c1-300
}

report_steps() {
  local name failed=0
  for name in "$@"; do
    grep -Eqs " ($accepted) " "$work/$name.result" && continue
    failed=1
    explain_failure "$name" "$work/$name.log"
  done
  print_counts
  echo
  for name in "$@"; do
    cat "$work/$name.result"
    [ ! -e "$work/$name.replay" ] || cat "$work/$name.replay"
  done
  line total "$SECONDS" "(the logs are in $work)"
  return "$failed"
}

run_steps() {
  local name wide=() narrow=() background=() alone=()
  for name in "$@"; do
    if [ $# = 1 ] || is_in "$name" "${ALONE[@]}"; then
      alone+=("$name")
    elif is_in "$name" "${BACKGROUND[@]}"; then
      background+=("$name")
    elif is_in "$name" "${WIDE[@]}"; then
      wide+=("$name")
    else
      narrow+=("$name")
    fi
  done
  if [ "${#alone[@]}" != $# ]; then
    # The steps share the tree, so everything is built before the first one starts.
    run_alone build
    grep -q ' ok ' "$work/build.result"
    touch "$work/busy"
    run_background &
    run_foreground
    rm "$work/busy"
    wait
    if is_interrupted; then exit 130; fi
  fi
  for name in "${alone[@]}"; do run_alone "$name"; done
  report_steps "$@"
}

# Runs a function in a process group of its own. It outlives a signal to the gate, notices it, and ends the steps.
interruptibly() {
  trap 'touch "$work/stop"; wait; exit 130' INT TERM HUP
  set -m
  (
    set +m
    "$@"
  ) &
  set +m
  wait $!
}
