# shellcheck shell=bash
# shellcheck disable=SC2154  # the options and paths are set by compare
# The suite workloads (sourced by compare). A cluster has one load generator (src/core/Turns.java) for each kind of
# client, which warms it up and then pauses at a gate file between rounds.

# An idle RaftMQ or Kafka uses little CPU, so these stay up together and alternate. RocketMQ's seven processes poll even
# when idle, so each of its clusters has the machine alone.
run_workloads() {
  rm -f "$out/warm-up.jsonl"
  warn_of_transactions
  run_topics
  alternate baseline raftmq kafka
  alternate rocketmq
  alternate rocketmq-sync
  alternate loops-1 loops-16
  alternate sites
}

warn_of_transactions() {
  local cluster key rows
  for cluster in rocketmq rocketmq-sync; do
    rows=
    for key in $(generators_of "$cluster"); do rows+=${rows:+,}${rows_of[$key]}; done
    [[ $rows == *transactions* && $rows == *,* ]] || continue
    echo "unfair to $cluster: after transactions it keeps a core busy, which slows its other rows. Measure those in a separate run" >>"$out/settings"
  done
}

# Starts and warms up those of these clusters that have rows, one after another, runs their rounds in rotation, and stops them.
alternate() {
  local clusters=() cluster key round
  local -A generators=()
  for cluster in "$@"; do [ -z "$(generators_of "$cluster")" ] || clusters+=("$cluster"); done
  [ ${#clusters[@]} -gt 0 ] || return 0
  [ ${#clusters[@]} -eq 1 ] || echo "up together, and measured in rotation: ${clusters[*]}" >>"$out/settings"
  for cluster in "${clusters[@]}"; do start_and_warm_up "$cluster"; done
  for ((round = 1; round <= rounds; round++)); do
    for cluster in "${clusters[@]}"; do
      # Otherwise one broker's dirty pages would be written back during the next one's fsyncs.
      [ ${#clusters[@]} -eq 1 ] || sync -f "$PEERS_HOME"
      for key in $(generators_of "$cluster"); do
        progress "$key: round $round of $rounds"
        rm -f "$PEERS_HOME/$key.gate"
        await_gate "$key" || record_failure "$cluster" "$round"
      done
    done
  done
  for cluster in "${clusters[@]}"; do
    for key in $(generators_of "$cluster"); do
      rm -f "$PEERS_HOME/$key.gate"
      [ -z "${generators[$key]:-}" ] || wait "${generators[$key]}" || true # its failures are in the results
    done
    stop "$cluster" || progress "$cluster did not stop; see $out/clusters.log"
  done
}

# A cluster's load generators share its warm-up time equally.
start_and_warm_up() {
  local key warm=$((${RAFTMQ_BENCH_WARM_S:-100} / $(generators_of "$1" | wc -l)))
  # Only a load generator that hangs reaches this.
  local limit=$((${#rows_of[@]} * (600 + ${RAFTMQ_BENCH_WARM_S:-100} + rounds * 16 * (${turn_seconds:-2} + 20))))
  progress "$1: starting"
  if ! start "$1" workloads; then
    progress "$1 did not start; see $out/clusters.log"
    stop "$1" || true
    return
  fi
  for key in $(generators_of "$1"); do
    start_proxy_for "$key" || continue
    progress "$key: warming up for $warm s"
    rm -f "$PEERS_HOME/$key.gate"
    BENCH_LIMIT_S=$limit become_generator "$key" workloads="${rows_of[$key]}" warmSecs="$warm" rounds="$rounds" turnSecs="${turn_seconds:-2}" &
    generators[$key]=$!
    await_gate "$key" || true
  done
}

start_proxy_for() {
  if [[ $1 == rocketmq*.grpc ]] && ! logged "$BENCH_DIR/peers/rocketmq/start-proxy.sh"; then
    progress "RocketMQ's proxy did not start; see $out/clusters.log"
    return 1
  fi
}

# usage: become_generator CLUSTER.CLIENT OPTION... &
become_generator() {
  local cluster=${1%.*} target control settings=()
  if [[ $cluster == loops-* ]]; then
    RAFTMQ_BENCH_DIR=$PEERS_HOME/$cluster RAFTMQ_BENCH_BOOTSTRAP=$(bootstrap_of "$(loops_port "$cluster")")
    export RAFTMQ_BENCH_DIR RAFTMQ_BENCH_BOOTSTRAP
    settings=("http=$(bootstrap_of $(($(loops_port "$cluster") + 20)))")
  elif [ "$cluster" = raftmq ]; then
    settings=("http=$(bootstrap_of $((base_port + 20)))" "script=$DEPLOY_DIR/cluster" "lib=$RAFTMQ_LIB")
  fi
  case $1 in
    kafka.own) target=kafka settings=(large=kafkaProps=batch.size:524288 single=linger=0) ;;
    rocketmq*.own) target=rocketmq settings=(batch=32 large=batch=500 single=batch=1) ;;
    rocketmq*.classic) target=rocketmq ;;
    rocketmq*.grpc) target=proxy ;;
    sites.own)
      read -r RAFTMQ_BENCH_BOOTSTRAP control <"$PEERS_HOME/sites/addresses"
      RAFTMQ_BENCH_DIR=$PEERS_HOME/sites target=raftmq settings=("sites=$control")
      ;;
    baseline.own) target=baseline settings=("script=$baseline_scripts/cluster" "lib=$BASELINE_LIB") ;;
    *.own) target=raftmq ;;
    *.classic) target=gateway && find_gateways ;;
    *.grpc) target=grpc && find_gateways ;;
  esac
  # Without postSubscription, RocketMQ may refuse a new consumer's pulls until its next heartbeat, 30 s later.
  BENCH_LOG=$out/$1 exec "$BENCH_DIR/run.sh" "$target" mode=turns peer="$cluster" "${@:2}" \
    out="$results" warmOut="$out/warm-up.jsonl" gate="$PEERS_HOME/$1.gate" \
    postSubscription=1 ${messages:+"backlog=$messages"} ${settings[@]+"${settings[@]}"}
}

# usage: await_gate CLUSTER.CLIENT. Fails if the load generator ends before it reaches its gate.
await_gate() {
  until [ -e "$PEERS_HOME/$1.gate" ]; do
    kill -0 "${generators[$1]:-}" 2>/dev/null || return 1
    sleep 0.3
  done
}

progress() { printf '%2d:%02d %s\n' $((SECONDS / 60)) $((SECONDS % 60)) "$1" >&2; }
