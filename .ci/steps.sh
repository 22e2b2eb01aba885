# shellcheck shell=bash
# Runs the steps of .ci/run, each with its own log in $out and, where that is allowed, its own control groups.
: "${out:?}"

# Version 2 counts a step's CPU time and lists its processes, including the nodes that detach.
accounting=$(awk '$3 == "cgroup2" { print $2; exit }' /proc/mounts)
accounting=${accounting:-/dev/null}$(sed -n 's/^0:://p' /proc/self/cgroup)/raftmq-ci-$$
# Version 1 divides the CPU between the steps. Linux otherwise divides it by session, and each node of deploy/cluster has its own.
sharing=/sys/fs/cgroup/cpu$(awk -F: '$2 ~ /(^|,)cpu(,|$)/ { print $3 }' /proc/self/cgroup)/raftmq-ci-$$

minutes() { printf '%d min %02d s' $(($1 / 60)) $(($1 % 60)); }

# enter_control_groups NAME SHARES
enter_control_groups() {
  if mkdir -p "$accounting/$1"; then echo "$BASHPID" >"$accounting/$1/cgroup.procs"; fi
  if [ -w "${sharing%/*}/cpu.shares" ] && mkdir -p "$sharing/$1"; then
    echo "$2" >"$sharing/$1/cpu.shares"
    echo "$BASHPID" >"$sharing/$1/cgroup.procs"
  elif [ "$2" -lt 1024 ]; then
    renice -n 10 -p "$BASHPID" >/dev/null
  fi
  # On virtual time a thread wakes the next just before it sleeps. Preempting it would double the context switches.
  if [ "$2" -lt 1024 ]; then chrt --batch --pid 0 "$BASHPID"; fi
} 2>/dev/null

remove_control_groups() { rmdir "$accounting"/*/ "$accounting" "$sharing"/*/ "$sharing" 2>/dev/null; }

# step NAME COMMAND...: runs the command with its output in a log, and records the result. Returns the command's status.
step() {
  local name=$1 log=$out/$1.log began=$SECONDS status=0 verdict=passed
  shift
  echo "=== $name, after $(minutes "$began"): $*"
  (
    enter_control_groups "$name" "${shares:-1024}"
    "$@"
  ) >"$log" 2>&1 </dev/null || status=$?
  # Maven is told to continue after failed tests, and then exits with 0.
  if [ "$status" -ne 0 ] || grep -aqE '^\[ERROR\] (Tests run:|There (are test failures|was a timeout|was an error)|.*The forked VM terminated)' "$log"; then
    verdict=FAILED
  fi
  printf '%-16s %s in %s\n' "$name" "$verdict" "$(minutes $((SECONDS - began)))" | tee -a "$out/results"
  return "$status"
}

# A step that mostly uses the CPU time that the others leave.
background_step() { shares=100 step "$@"; }

# Fails if there is one.
print_failed_steps() {
  local name status=0
  while read -r name _; do
    status=1
    echo "=== Errors in $out/$name.log"
    { grep -aE '^\[ERROR\] .' "$out/$name.log" || tail -n 40 "$out/$name.log"; } | cut -c 1-400 | head -n 60
    grep -a -m 1 -A 40 '^The simulation ' "$out/$name.log"
  done < <(grep ' FAILED ' "$out/results")
  return "$status"
}
