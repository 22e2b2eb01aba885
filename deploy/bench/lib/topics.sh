# shellcheck shell=bash
# shellcheck disable=SC2154  # the options and paths are set by compare
# The rows of the set topics (sourced by compare). Their clusters are up together and alternate turn by turn. With hundreds
# of queues an idle cluster uses much CPU, so all but the measured one are suspended.

# JRaft starts elections after a pause of about 45 s.
MAX_SUSPENSION_SECONDS=35
MAX_TURN_SECONDS=400
MAX_WARM_UP_TURN_SECONDS=15

suspended=()
suspended_at=0

run_topics() {
  [ ${#topic_turns[@]} -gt 0 ] || return 0
  local row cluster key seconds=${turn_seconds:-5}
  local -A generators=()
  # RocketMQ comes last, because its idle CPU would slow the others' start.
  for cluster in raftmq kafka rocketmq-master; do
    [[ " ${topic_turns[*]}" != *" $cluster."* ]] || start_for_topics "$cluster"
  done
  echo "many topics: the clusters alternate turn by turn, and are suspended during each other's turns" >>"$out/settings"
  measure_rows "$seconds" "${REPEATED_TOPIC_ROWS[@]}"
  take_turns idle "$rounds" "$seconds" "${topic_turns[idle]:-}"
  # After its first transactions, RocketMQ 5.5.0 keeps a core busy in TransactionalOpBatchService. That would slow its other rows.
  measure_rows "$seconds" live-transactions
  resume_all
  for cluster in $started; do [ "$cluster" = raftmq ] || stop "$cluster" || true; done
  for row in "${LAST_TOPIC_ROWS[@]}"; do take_turns "$row" "$rounds" "$seconds" "${topic_turns[$row]:-}"; done
  end_jobs
  # A graceful stop would hand over every leadership first.
  [ -z "$started" ] || cluster kill 1 2 3 || true
  stop_all
}

start_for_topics() {
  local key
  progress "$1: starting"
  if ! start "$1" topics; then
    progress "$1 did not start; see $out/clusters.log"
    stop "$1" || true
    return
  fi
  for key in "$1".{classic,grpc,own}; do
    [[ " ${topic_turns[*]} " == *" $key "* ]] || continue
    start_proxy_for "$key" || continue
    rm -f "$PEERS_HOME/$key".{gate,measuring}
    # With the brokers' JIT flags, the client leaves them more of the warm-up.
    BENCH_JVM=$(peer_jvm_flags) BENCH_LIMIT_S=0 become_generator "$key" next="$PEERS_HOME/$key.next" measuring="$PEERS_HOME/$key.measuring" &
    generators[$key]=$!
  done
}

# usage: measure_rows SECONDS ROW...
measure_rows() {
  local row round
  warm_up_topics "${@:2}"
  for ((round = 1; round <= rounds; round++)); do
    for row in "${@:2}"; do take_turns "$row" "$round" "$1" "${topic_turns[$row]:-}"; done
  done
}

# usage: warm_up_topics ROW... All selected rows share the warm-up time equally. Those that run only once use the code paths of live-paced.
warm_up_topics() {
  local row pass passes warm=${RAFTMQ_BENCH_WARM_S:-120}
  local -A warmed=()
  for row in "${LAST_TOPIC_ROWS[@]}" idle; do [ -z "${topic_turns[$row]:-}" ] || warmed["live-paced"]=${topic_turns[$row]}; done
  for row in "${REPEATED_TOPIC_ROWS[@]}" live-transactions; do [ -z "${topic_turns[$row]:-}" ] || warmed[$row]=${topic_turns[$row]}; done
  warm=$(((warm + ${#warmed[@]} - 1) / ${#warmed[@]}))
  passes=$(((warm + MAX_WARM_UP_TURN_SECONDS - 1) / MAX_WARM_UP_TURN_SECONDS))
  for ((pass = 0; pass < passes; pass++)); do
    for row in "$@"; do take_turns "$row" 0 $((warm / passes)) "${warmed[$row]:-}"; done
  done
}

# usage: take_turns ROW ROUND SECONDS "CLUSTER.CLIENT ...". Round 0 is the warm-up.
take_turns() {
  local key title
  for key in $4; do
    title="${key%.*} $1, round $2"
    [ "$2" -gt 0 ] || title="${key%.*} $1, warm-up"
    if take_turn "$key" "$title" "$1 $2 $3"; then
      progress "$title: $(main_figures "$key")"
    else
      progress "$title: no result; see $out/$key.err"
      [ "$2" -eq 0 ] || record_failure "${key%.*}" "$2"
    fi
  done
}

# usage: take_turn CLUSTER.CLIENT TITLE "ROW ROUND SECONDS"
take_turn() {
  local files=$PEERS_HOME/$1 deadline=$((SECONDS + MAX_TURN_SECONDS))
  await_gate "$1" || return
  give_machine_to "$1"
  progress "$2: begins"
  echo "$3" >"$files.next"
  rm -f "$files.gate"
  until [ -e "$files.gate" ]; do
    kill -0 "${generators[$1]}" 2>/dev/null || return
    [ "$SECONDS" -lt "$deadline" ] || kill "${generators[$1]}"
    if [ -e "$files.measuring" ]; then rm "$files.measuring" && progress "$2: measuring"; fi
    if [ ${#suspended[@]} -gt 0 ] && [ $((SECONDS - suspended_at)) -ge "$MAX_SUSPENSION_SECONDS" ]; then
      progress "$2: the other clusters run for a second"
      give_machine_to "$1"
    fi
    sleep 0.2
  done
}

main_figures() {
  tail -n 1 "$out/$1.out" | grep -oE '"(msgPerS|e2eP(50|99)ms|[a-zA-Z]+PerMsg|idleCores|compilingS|stealS|errors)":[^,}]*|"failed":"[^"]*' |
    tr -d '"' | paste -sd ' ' || true
}

# usage: give_machine_to CLUSTER.CLIENT. All clusters first get a second for overdue heartbeats and timers.
give_machine_to() {
  local cluster file pid
  [ ${#suspended[@]} -eq 0 ] || { resume_all && sleep 1; }
  for cluster in $started; do
    for file in "$PEERS_HOME/${cluster%-master}"/{,pids/}*.pid; do
      # RocketMQ's proxy runs only for the gRPC client.
      [[ $cluster != "${1%.*}" || ($file == */proxy.pid && $1 != *.grpc) ]] || continue
      if [ -f "$file" ] && read -r pid <"$file" && grep -qsaF -e "$PEERS_HOME" -e "$(readlink -f "$PEERS_HOME")" "/proc/$pid/cmdline"; then
        suspended+=("$pid")
      fi
    done
  done
  [ ${#suspended[@]} -gt 0 ] || return 0
  kill -STOP "${suspended[@]}"
  suspended_at=$SECONDS
  # Otherwise one broker's dirty pages would be written back during the next one's fsyncs.
  sync -f "$PEERS_HOME"
}

resume_all() {
  [ ${#suspended[@]} -eq 0 ] || kill -CONT "${suspended[@]}" || true
  suspended=()
}
