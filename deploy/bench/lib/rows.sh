# shellcheck shell=bash
# The rows of the suite workloads, and who runs each (sourced by compare). src/core/Rows.java defines their loads.

# The set topics, in the order in which lib/topics.sh runs it. idle and the last rows run once.
REPEATED_TOPIC_ROWS=(spread live live-paced three-groups hot-keyed hot grpc-spread native-spread native-live native-paced)
LAST_TOPIC_ROWS=(few-queues many-queues rolling-restart)

# Prints the rows of a set, or the name itself if it is not a set.
rows_in() {
  case $1 in
    default) echo bulk keyed both producers paced push idempotent fifo ;;
    topics) echo "${REPEATED_TOPIC_ROWS[@]}" idle live-transactions "${LAST_TOPIC_ROWS[@]}" ;;
    consumers) echo push queue-bound fifo fifo-window fifo-many idempotent pipelined ;;
    classic) echo classic-sends classic-transactions classic-timed classic-push classic-orderly classic-retries ;;
    grpc) echo grpc-transactions grpc-push ;;
    tier) echo tier-off tier-bulk tier-local tier-archive ;;
    site) echo site-{,producers-}{near,far,cut} ;;
    loops) echo entries classic-entries ;;
    *) echo "$1" ;;
  esac
}

# Prints the clusters that can run a row. Fails for an unknown row.
clusters_for() {
  case $1 in
    spread | live | live-paced | live-transactions | three-groups | hot-keyed | hot | grpc-spread | idle) echo raftmq rocketmq-master ;;
    native-spread | native-live | native-paced) echo raftmq kafka ;;
    few-queues | many-queues | rolling-restart) echo raftmq ;;
    bulk | keyed | both | producers | paced) echo baseline raftmq kafka rocketmq rocketmq-sync ;;
    push | queue-bound | fifo | fifo-many | idempotent | node-kill) echo baseline raftmq ;;
    sliced | fifo-window | pipelined | grpc-push | tier-off | tier-bulk | tier-local | tier-archive) echo raftmq ;;
    reader) echo raftmq kafka ;;
    transactions) echo raftmq rocketmq rocketmq-sync ;;
    classic-sends | classic-transactions | classic-timed | classic-push | classic-orderly | classic-retries | grpc-transactions)
      echo raftmq rocketmq-sync
      ;;
    site-near | site-far | site-cut | site-producers-near | site-producers-far | site-producers-cut) echo sites ;;
    entries | classic-entries) echo loops-1 loops-16 ;;
    *) return 1 ;;
  esac
}

is_topic_row() { [[ " $(rows_in topics) " == *" $1 "* ]]; }

client_for() {
  case $1 in
    classic-* | grpc-*) echo "${1%%-*}" ;;
    native-*) echo own ;;
    *) if is_topic_row "$1"; then echo classic; else echo own; fi ;;
  esac
}

# The selected rows, separated by commas, of each load generator. Its key is CLUSTER.CLIENT.
declare -A rows_of=()
# For the set topics instead: the load generators, separated by spaces, of each selected row.
declare -A topic_turns=()

# usage: select_rows ROW_OR_SET,... BROKER...
select_rows() {
  local name row able cluster key taken selected=" ${*:2} "
  [[ $selected != *" raftmq "* ]] || selected+="loops-1 loops-16 sites "
  [[ $1 =~ ^[a-z-]+(,[a-z-]+)*$ ]] || fail "--rows must be names separated by commas, not '$1'" 2
  for name in ${1//,/ }; do
    taken=
    for row in $(rows_in "$name"); do
      able=$(clusters_for "$row") || fail "--rows has no row $row; try deploy/bench/compare --help" 2
      for cluster in $able; do
        [[ $selected == *" $cluster "* ]] || continue
        taken=yes key=$cluster.$(client_for "$row")
        if is_topic_row "$row"; then
          [[ ${topic_turns[$row]:-} == *"$key"* ]] || topic_turns[$row]+=" $key"
          continue
        fi
        [[ ,${rows_of[$key]:-}, == *",$row,"* ]] || rows_of[$key]+=${rows_of[$key]:+,}$row
      done
    done
    [ -n "$taken" ] || [ "$name" = default ] || fail "none of the selected brokers runs $name" 2
  done
  for row in "${rows_of[@]}"; do
    [[ $row != *node-kill* || $1 == node-kill ]] || fail "node-kill leaves cold nodes behind, so it must be the only row" 2
  done
}

# Prints the keys of a cluster's load generators.
generators_of() {
  local client
  for client in own classic grpc; do [ -z "${rows_of[$1.$client]:-}" ] || echo "$1.$client"; done
}

# Prints what peers/fetch.sh must provide for the selected rows.
drivers_of_rows() {
  local key topic_keys
  read -ra topic_keys <<<"${topic_turns[*]}"
  for key in "${!rows_of[@]}" "${topic_keys[@]}"; do
    case $key in
      *.grpc) echo rocketmq grpc ;;
      *.classic | rocketmq*) echo rocketmq ;;
      loops-* | sites.*) echo raftmq ;;
      *) echo "${key%.*}" ;;
    esac
  done
}
