# The processes of a local cluster (bash; sourced by deploy/cluster after common.sh). Needs SELF, DIR, NODES, STANDBY and BASE_PORT.
#
# In DIR:  cluster.conf   the number of nodes of each site, and the base port
#          nN.pid         process id of node N, while it is thought to run
#          nN.log         what node N printed
#          nN/            node N's configuration (node.properties), data (data/) and last gateway addresses (namesrv, grpc)

HOST=${RAFTMQ_CLUSTER_HOST:-127.0.0.1}
# Bash's /dev/tcp takes an IPv6 address without brackets; everything else needs them.
BARE_HOST=${HOST#[}
BARE_HOST=${BARE_HOST%]}
case $BARE_HOST in *:*) HOST="[$BARE_HOST]" ;; esac

client_port() { echo $((BASE_PORT + $1)); }
raft_port() { echo $((BASE_PORT + 10 + $1)); }
http_port() { echo $((BASE_PORT + 20 + $1)); }
# Node 1 of the default cluster gets RocketMQ's usual 9876. With base ports that are multiples of 10 and up to five nodes, these
# ports are never another cluster's client, Raft or HTTP ports. Beyond the last port, 0 takes a free one.
namesrv_port() { echo $((BASE_PORT + 165 + $1 > 65535 ? 0 : BASE_PORT + 165 + $1)); }
rocketmq_broker_port() { echo $((BASE_PORT + 175 + $1 > 65535 ? 0 : BASE_PORT + 175 + $1)); }
grpc_port() { echo $((BASE_PORT + 185 + $1 > 65535 ? 0 : BASE_PORT + 185 + $1)); }
# A port in a route needs the one two below it as its VIP port, so only two nodes fit side by side. Routes name each further
# pair of nodes at ports that are 20 lower. Node 9's name server is where node 1's VIP port would be.
route_port_offset() {
  local pair=$((($1 - 1) / 2))
  echo $(($1 == 1 && NODES == 9 ? -100 : -20 * pair))
}

config_file() { echo "$DIR/n$1/node.properties"; }

# host:port,... of all clients' ports.
bootstrap() {
  local list= n
  for ((n = 1; n <= NODES; n++)); do list+=${list:+,}$HOST:$(client_port "$n"); done
  echo "$list"
}

# Copies key=value lines, and drops those whose key is set again further down.
last_of_each_key() {
  awk '{ line[NR] = $0; key[NR] = $0; sub(/^[ \t]+/, "", key[NR]); sub(/[ \t]*=.*/, "", key[NR]); last[key[NR]] = NR }
    END { for (i = 1; i <= NR; i++) if (last[key[i]] == i) print line[i] }'
}

# Prints node N's configuration.
node_config() { node_settings "$1" | last_of_each_key; }

node_settings() {
  local initial= n
  for ((n = 1; n <= NODES; n++)); do initial+=${initial:+,}$n@$HOST:$(raft_port "$n"):$(client_port "$n"); done
  echo "# Written by $SELF at each start; to add settings: $SELF start --set key=value"
  echo "node.id=$1"
  if [ "$1" -gt $((NODES - STANDBY)) ]; then
    echo "node.site=b"
  elif [ "$STANDBY" -gt 0 ]; then
    echo "node.site=a"
  fi
  echo "data.dir=${DIR//[#]/\\#}/n$1/data"
  [ "$HOST" = 127.0.0.1 ] || echo "listen.host=$HOST"
  echo "client.port=$(client_port "$1")"
  echo "raft.port=$(raft_port "$1")"
  echo "http.port=$(http_port "$1")"
  echo "rocketmq.namesrv.port=$(namesrv_port "$1")"
  echo "rocketmq.broker.port=$(rocketmq_broker_port "$1")"
  echo "rocketmq.route-port-offset=$(route_port_offset "$1")"
  echo "rocketmq.vip-ports=on"
  echo "grpc.port=$(grpc_port "$1")"
  echo "rocketmq.port-fallback=true"
  # Small segments: a local cluster shares one disk among all its nodes.
  echo "log.segment.bytes=128MiB"
  [ "$NODES" -eq 1 ] || echo "cluster.initial=$initial"
  [ ! -f "$DIR/settings" ] || cat "$DIR/settings"
}

# Adds settings to those of every node, once a node has found them right: a wrong one would break every later start.
remember_settings() {
  local problems settings
  problems=$({ node_settings 1 && printf '%s\n' "$@"; } | last_of_each_key |
    "${JVM[@]}" io.raftmq.broker.Main server --config /dev/stdin --check-config) || wrong_usage "$problems"
  sed -n '/^warning: /p' <<<"$problems" >&2
  mkdir -p "$DIR"
  settings=$({ [ ! -f "$DIR/settings" ] || cat "$DIR/settings"; printf '%s\n' "$@"; } | last_of_each_key)
  printf '%s\n' "$settings" >"$DIR/settings"
}

# The command line of a process, its words separated by spaces.
command_line() {
  if [ -r "/proc/$1/cmdline" ]; then
    tr '\0' ' ' <"/proc/$1/cmdline" 2>/dev/null
  elif [ ! -d /proc/self ]; then
    ps -ww -p "$1" -o args= 2>/dev/null
  fi
}

# Prints the process id of node N if it runs. The pid file alone proves nothing: the number may have been given to
# another process since, and that one must never be signalled.
node_pid() {
  local pid
  [ -r "$DIR/n$1.pid" ] || return 1
  read -r pid <"$DIR/n$1.pid" || return 1
  [[ $pid =~ ^[0-9]+$ ]] || return 1
  case $(command_line "$pid") in
    *io.raftmq.broker.Main*"--config $(config_file "$1") "*) echo "$pid" ;;
    *io.raftmq.broker.Main*"--config $(config_file "$1")") echo "$pid" ;;
    *) return 1 ;;
  esac
}

# Whether the process is stopped by SIGSTOP.
is_paused() {
  local state
  state=$(sed -n 's/^State:[[:space:]]*//p' "/proc/$1/status" 2>/dev/null || ps -p "$1" -o state= 2>/dev/null) || true
  case $state in T* | t*) return 0 ;; *) return 1 ;; esac
}

# Whether node N says that it serves. Plain bash, since a fresh machine has no curl.
is_ready() {
  local code=
  { exec 9<>"/dev/tcp/$BARE_HOST/$(http_port "$1")"; } 2>/dev/null || return 1
  printf 'GET /health/ready HTTP/1.1\r\nHost: %s\r\nConnection: close\r\n\r\n' "$HOST" >&9 2>/dev/null || true
  read -r -t 2 _ code _ <&9 2>/dev/null || true
  exec 9<&- 9>&-
  [ "$code" = 200 ]
}

# Prints what keeps node N from serving, a reason a line; nothing if it does not answer.
not_ready_because() {
  local line
  { exec 9<>"/dev/tcp/$BARE_HOST/$(http_port "$1")"; } 2>/dev/null || return 0
  printf 'GET /health/ready HTTP/1.1\r\nHost: %s\r\nConnection: close\r\n\r\n' "$HOST" >&9 2>/dev/null || true
  while read -r -t 2 line <&9 && [ "$line" != $'\r' ]; do :; done
  while read -r -t 2 line <&9; do echo "$line"; done
  exec 9<&- 9>&-
}

# Prints the beginning of node N's /status, which has its addresses and feature level; nothing if it does not answer.
status_head() {
  local line=
  { exec 9<>"/dev/tcp/$BARE_HOST/$(http_port "$1")"; } 2>/dev/null || return 0
  printf 'GET /status HTTP/1.0\r\n\r\n' >&9 2>/dev/null || true
  while read -r -t 2 line <&9 && [ "$line" != $'\r' ]; do :; done 2>/dev/null
  read -r -t 2 -n 1000 line <&9 2>/dev/null || true
  exec 9<&- 9>&-
  echo "$line"
}

# Prints node N's address of the kind KIND (namesrv or grpc) for RocketMQ clients; nothing if it has none. A setting or a port in
# use may have changed it, so a running node is asked. For any other it is the last one used.
gateway_address() {
  local pid pattern="\"$2\""':("([^"]*)"|null)'
  if pid=$(node_pid "$1") && ! is_paused "$pid" && [[ $(status_head "$1") =~ $pattern ]]; then
    echo "${BASH_REMATCH[2]}"
  elif [ -r "$DIR/n$1/$2" ]; then
    cat "$DIR/n$1/$2"
  elif [ "$("$2_port" "$1")" -ne 0 ]; then
    echo "$HOST:$("$2_port" "$1")"
  fi
}

# host:port;... of all addresses of the kind KIND, as RocketMQ clients take them.
gateway_addresses() {
  local list= n address
  for ((n = 1; n <= NODES; n++)); do
    address=$(gateway_address "$n" "$1")
    [ -z "$address" ] || list+=${list:+;}$address
  done
  echo "$list"
}

# up, starting, paused or down.
node_state() {
  local pid
  if ! pid=$(node_pid "$1"); then
    echo down
  elif is_paused "$pid"; then
    echo paused
  elif is_ready "$1"; then
    echo up
  else
    echo starting
  fi
}

port_taken() { (exec 9<>"/dev/tcp/$BARE_HOST/$1") 2>/dev/null; }

# Starts node N's process unless it runs; does not wait for it.
launch_node() {
  local port
  ! node_pid "$1" >/dev/null || return 0
  for port in "$(client_port "$1")" "$(raft_port "$1")" "$(http_port "$1")"; do
    ! port_taken "$port" || fail "port $port is in use by another process; choose other ports with --base-port"
  done
  mkdir -p "$DIR/n$1"
  node_config "$1" >"$(config_file "$1")"
  # Not a child that dies with the terminal: a session of its own.
  local detach=nohup
  ! command -v setsid >/dev/null || detach=setsid
  # RocksDB's native library is unpacked there for a moment: the temporary directory may be mounted noexec.
  ROCKSDB_SHAREDLIB_DIR="$DIR/n$1" "$detach" "${JVM[@]}" io.raftmq.broker.Main server --config "$(config_file "$1")" \
    >>"$DIR/n$1.log" 2>&1 </dev/null &
  echo $! >"$DIR/n$1.pid"
}

# Waits until node N serves. One that only has to catch up is waited for as long as that takes: after five minutes it counts as
# ready all the same.
await_ready() {
  local deadline=$((SECONDS + ${RAFTMQ_START_SECONDS:-60})) pid why address told= catching_up=-10
  read -r pid <"$DIR/n$1.pid"
  until is_ready "$1"; do
    if ! kill -0 "$pid" 2>/dev/null; then
      rm -f "$DIR/n$1.pid"
      show_log "$1"
      fail "node $1 exited during startup; the end of its log is above, the full log is in $DIR/n$1.log"
    fi
    if [ $SECONDS -ge $deadline ]; then
      why=$(not_ready_because "$1")
      # A leader that changes at the moment is a reason too, and none for long.
      if [[ ($why == *"still catching up"* && $why != *"metadata group has no known leader"*) || $why == ready* ]]; then
        catching_up=$SECONDS
        [ -n "$told" ] || echo "node $1 is running and catching up; this may take a few minutes: $why" >&2
        told=yes
      elif [ $SECONDS -ge $((catching_up + 10)) ]; then
        show_log "$1"
        fail "node $1 is not ready after ${RAFTMQ_START_SECONDS:-60} s: ${why:-it does not respond}; the end of its log is above, \
the full log is in $DIR/n$1.log"
      fi
      deadline=$((SECONDS + 1))
    fi
    sleep 0.1
  done
  address=$(gateway_address "$1" namesrv)
  mkdir -p "$DIR/n$1"
  echo "$address" >"$DIR/n$1/namesrv"
  address=$(gateway_address "$1" grpc)
  echo "$address" >"$DIR/n$1/grpc"
}

show_log() { tail -n 25 "$DIR/n$1.log" >&2 2>/dev/null || true; }

# Whether process $1 runs. One that has ended stays in the list until its parent asks, which in some containers nobody does.
# A process shows as a zombie once its first thread has exited, but holds its ports and locks until the last one has.
is_running() { kill -0 "$1" 2>/dev/null && [ "$(grep -csE '^(State:[[:space:]]*Z|Threads:[[:space:]]*1$)' "/proc/$1/status")" != 2 ]; }

# Waits up to $2 seconds until process $1 is gone.
await_gone() {
  local deadline=$((SECONDS + $2))
  while is_running "$1"; do
    [ $SECONDS -lt $deadline ] || return 1
    sleep 0.05
  done
}

# Waits until node $1 (process $2) is gone. While it drains its clients its HTTP port responds, for at most the 600 s that
# rocketmq.drain-time allows. After that it has 20 s to exit.
await_stopped() {
  local deadline=$((SECONDS + 600)) responded=$SECONDS
  until await_gone "$2" 2; do
    [ $SECONDS -ge $deadline ] || [ -z "$(not_ready_because "$1" 2>/dev/null)" ] || responded=$SECONDS
    [ $SECONDS -lt $((responded + 20)) ] || return 1
  done
}

# Stops the nodes given, all at once, and kills those that hang.
stop_nodes() {
  local n pid
  local -a stopping=()
  for n in "$@"; do
    if pid=$(node_pid "$n"); then
      stopping[$n]=$pid
      kill -TERM "$pid" 2>/dev/null || true
      kill -CONT "$pid" 2>/dev/null || true # a paused process sees SIGTERM only when it goes on
    fi
  done
  for n in "$@"; do
    pid=${stopping[$n]:-}
    [ -n "$pid" ] || continue
    if ! await_stopped "$n" "$pid" && node_pid "$n" >/dev/null; then
      kill -KILL "$pid" 2>/dev/null || true
      await_gone "$pid" 10 || fail "node $n (process $pid) cannot be killed"
    fi
  done
  for n in "$@"; do rm -f "$DIR/n$n.pid"; done
}
