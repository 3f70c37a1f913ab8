# shellcheck shell=bash disable=SC2154
# The commands of the explorations, and `.ci/run explore --minutes N`.

# A short run takes a few minutes at most, but the first may have to build etcd.
SHORT_RUN_SECONDS_MAX=1200

new_seed() { echo $((RANDOM * 8192 + RANDOM % 8192 + 1)); }
is_short_run() { [ -n "${chosen_search-}" ]; }

# Runs a command. Its replay line is recorded first, so that it remains after a hang as well as after a failure.
attempt() {
  local step=GATE_$$ text
  local file=$work/${!step}.replay
  printf -v text ' %q' ${QUOIN_ETCD:+env "QUOIN_ETCD=$QUOIN_ETCD"} "$@"
  echo "replay:$text" | tee -a "$file"
  "$@" || return
  sed -i '$d' "$file"
  [ -s "$file" ] || rm "$file"
}

# once COMMAND...: a part of an exploration that runs only without --minutes. The step continues after a failure, and fails at its end.
once() { is_short_run || attempt "$@" || true; }

# search FULL SHORT UNIT COMMAND...: a randomized command, on a line of its own and outside any loop.
# {count} becomes FULL, or SHORT with --minutes. {seed} becomes a new seed, and {range} and {list} that many consecutive ones.
search() {
  local count=$1 seed words=("${@:4}")
  searches_seen=$((${searches_seen-0} + 1))
  if is_short_run; then count=$((searches_seen == chosen_search ? $2 : 0)); fi
  ((count > 0)) || return 0
  seed=$(new_seed)
  words=("${words[@]//'{count}'/$count}")
  words=("${words[@]//'{seed}'/$seed}")
  words=("${words[@]//'{range}'/$seed..$((seed + count - 1))}")
  [[ $* != *'{list}'* ]] || words=("${words[@]//'{list}'/$(seq -s, "$seed" $((seed + count - 1)))}")
  local step=GATE_$$
  attempt "${words[@]}" || return 0
  is_skipped "$work/${!step}.log" || printf '%s\t%s\t%s\n' "$count" "$3" "${*:4}" >>"$work/counts"
}

# A command that lacks a privilege says so in its last line, and exits with 0.
is_skipped() { [[ $(tail -n 1 "$1") == skipped* ]]; }

print_counts() {
  [ -e "$work/counts" ] || return 0
  printf '\n=== passed\n'
  awk -F'\t' '{ sum[$3] += $1; unit[$3] = $2 } END { for (c in sum) printf "%9d %-10s %s\n", sum[c], unit[c], c }' "$work/counts" |
    sort -b -k3
}

# Prints the command of each search in a step.
searches_of() { declare -f "step_$1" | sed -nE 's/;$//; s/^ *search( [^ ]+){3} //p'; }

# Sets `next` to the search that has had the least time, among those whose last run would fit again.
choose_search() {
  local each
  next=
  for each in "${searches[@]}"; do
    ((SECONDS + ${last[$each]-0} < end)) || continue
    if [ -z "$next" ] || ((${spent[$each]-0} < ${spent[$next]-0})); then next=$each; fi
  done
}

# run_search STEP:NUMBER. One that fails or is skipped does not run again.
run_search() {
  local name=${1%:*} chosen_search=${1#*:} began=$SECONDS left=$((end - SECONDS)) outcome replay
  # A search that has run before needs no such allowance, so its hang does not take the whole budget.
  local usual=$((${last[$1]-0} > 0 ? 5 * ${last[$1]-0} + 120 : SHORT_RUN_SECONDS_MAX))
  local deadline=${QUOIN_DEADLINE_SECONDS:-$usual} log=$work/${1/:/-}.log
  supervise "$name" $((left < deadline ? left : deadline)) >"$work/$name.log" 2>&1
  mv "$work/$name.log" "$log"
  rm -f "$work/$name.replay"
  replay=$(grep -a -m 1 '^replay: ' "$log") || replay="replay: .ci/run $name"
  last[$1]=$((SECONDS - began + 1))
  spent[$1]=$((${spent[$1]-0} + ${last[$1]}))
  if [ "$outcome" = TIMEOUT ] && ((left < deadline)); then
    outcome=stopped
    left_out+=("unfinished when the time was up: ${replay#replay: }")
  elif [ "$outcome" != ok ]; then
    failures+=("$(line "$name" $((SECONDS - began)) "$outcome ($log)")" "$replay")
    explain_failure "$name" "$log"
  elif is_skipped "$log"; then
    outcome=skipped
    left_out+=("$name was $(tail -n 1 "$log")")
  fi
  [ "$outcome" = ok ] || last[$1]=$end
  line "$name" $((SECONDS - began)) "$outcome ${replay#replay: }"
}

# explore_for SECONDS STEP...
explore_for() {
  local end=$((SECONDS + $1)) name each next searches=() failures=() left_out=() fixed=() partial=()
  local -A spent=() last=()
  for name in "${@:2}"; do
    for each in $(seq "$(searches_of "$name" | wc -l)"); do searches+=("$name:$each"); done
    if [ -z "$(searches_of "$name")" ]; then
      fixed+=("$name")
    elif [[ $(declare -f "step_$name") == *' once '* ]]; then
      partial+=("$name")
    fi
  done
  # The order is random, so that budgets too small for all searches do not always leave out the same ones.
  mapfile -t searches < <(shuf -e "${searches[@]}")
  while choose_search && [ -n "$next" ]; do run_search "$next"; done
  for each in "${searches[@]}"; do
    [ -n "${spent[$each]-}" ] || left_out+=("no time for ${each%:*}: $(searches_of "${each%:*}" | sed -n "${each#*:}p")")
  done
  [ "${#fixed[@]}" = 0 ] || left_out+=("only without --minutes: ${fixed[*]}")
  [ "${#partial[@]}" = 0 ] || left_out+=("only without --minutes: parts of ${partial[*]}")
  [ -e "$work/counts" ] || failures+=('No search has passed.')
  print_counts
  printf '\n=== left out\n'
  printf '%s\n' "${left_out[@]:-nothing}" | sort
  [ "${#failures[@]}" = 0 ] || printf '%s\n' '' '=== failed' "${failures[@]}"
  line total "$SECONDS" "(the logs are in $work)"
  [ "${#failures[@]}" = 0 ]
}
