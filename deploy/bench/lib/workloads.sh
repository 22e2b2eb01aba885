# shellcheck shell=bash
# shellcheck disable=SC2154  # the options and paths are set by compare
# The suite workloads (sourced by compare). Each cluster has one load generator (src/core/Turns.java), which warms it up
# and then pauses at a gate file between rounds.

# An idle RaftMQ or Kafka uses little CPU, so these stay up together and alternate. RocketMQ's seven processes poll even
# when idle, so each of its clusters has the machine alone.
run_workloads() {
  local name together=()
  for name in "${names[@]}"; do
    case $name in baseline | raftmq | kafka) together+=("$name") ;; esac
  done
  [ ${#together[@]} -eq 0 ] || alternate "${together[@]}"
  for name in "${names[@]}"; do
    case $name in rocketmq*) alternate "$name" ;; esac
  done
}

# Starts and warms up these brokers one after another, runs their rounds in rotation, and stops them.
alternate() {
  local brokers=("$@") generators=() warm=${RAFTMQ_BENCH_WARM_S:-100} i round
  # Only a load generator that hangs reaches this.
  local limit=$(($# * (300 + warm + rounds * 8 * (turn_seconds + 10))))
  for i in "${!brokers[@]}"; do
    progress "${brokers[i]}: starting"
    rm -f "$PEERS_HOME/${brokers[i]}.gate"
    generators[i]=
    if start "${brokers[i]}" workloads; then
      progress "${brokers[i]}: warming up for $warm s"
      start_generator "${brokers[i]}" "$warm" "$limit"
      generators[i]=$!
      await_gate "${brokers[i]}" "${generators[i]}" || true
    else
      progress "${brokers[i]} did not start; see $out/clusters.log"
    fi
  done
  for ((round = 1; round <= rounds; round++)); do
    for i in "${!brokers[@]}"; do
      # Otherwise one broker's dirty pages would be written back during the next one's fsyncs.
      [ $# -eq 1 ] || sync -f "$PEERS_HOME"
      progress "${brokers[i]}: round $round of $rounds"
      rm -f "$PEERS_HOME/${brokers[i]}.gate"
      await_gate "${brokers[i]}" "${generators[i]}" || record_failure "${brokers[i]}" "$round"
    done
  done
  for i in "${!brokers[@]}"; do
    rm -f "$PEERS_HOME/${brokers[i]}.gate"
    [ -z "${generators[i]}" ] || wait "${generators[i]}" || true # its failures are in the results
    stop "${brokers[i]}" || progress "${brokers[i]} did not stop; see $out/clusters.log"
  done
}

# usage: start_generator BROKER WARM_UP_SECONDS LIMIT_SECONDS
start_generator() {
  local settings
  case $1 in
    raftmq | baseline) settings=("workloads=bulk,keyed,both,producers,paced,push,idempotent,fifo") ;;
    kafka) settings=(large=kafkaProps=batch.size:524288 single=linger=0) ;;
    # Without postSubscription, RocketMQ may refuse a new consumer's pulls until its next heartbeat, 30 s later.
    rocketmq*) settings=(batch=32 large=batch=500 single=batch=1 postSubscription=1) ;;
  esac
  BENCH_LIMIT_S=$3 "$BENCH_DIR/run.sh" "${1%-sync}" mode=turns peer="$1" out="$results" gate="$PEERS_HOME/$1.gate" \
    warmSecs="$2" rounds="$rounds" turnSecs="$turn_seconds" "${settings[@]}" &
}

# usage: await_gate BROKER PID. Fails if the load generator ends before it reaches its gate.
await_gate() {
  until [ -e "$PEERS_HOME/$1.gate" ]; do
    kill -0 "$2" 2>/dev/null || return 1
    sleep 0.3
  done
}

progress() { printf '%2d:%02d %s\n' $((SECONDS / 60)) $((SECONDS % 60)) "$1" >&2; }
