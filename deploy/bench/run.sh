#!/usr/bin/env bash
# Measurements against a cluster that runs. usage: run.sh pipe|raftmq|baseline|kafka|rocketmq|gateway|grpc|proxy key=value... [then key=value...]...
# A JSON line is appended to out=FILE for each. The keys are told in src/core and src/pipe.
# Example, against a cluster of deploy/cluster, after "peers/fetch.sh raftmq" with the same RAFTMQ_LIB and PEERS_HOME:
#   RAFTMQ_LIB=JARS RAFTMQ_BENCH_DIR=CLUSTER_DIR RAFTMQ_BENCH_BOOTSTRAP=HOST:PORT,... run.sh raftmq mode=turns out=FILE \
#     workloads=bulk,keyed,both,producers,paced,push,idempotent,fifo warmSecs=30 rounds=3 turnSecs=2
# "baseline" is another build of RaftMQ with its own client: BASELINE_LIB, BASELINE_BENCH_DIR and BASELINE_BOOTSTRAP.
# "gateway" is RaftMQ through RocketMQ's client, at the name servers in RAFTMQ_BENCH_NAMESRV.
# "grpc" is RaftMQ through RocketMQ's gRPC client, at RAFTMQ_BENCH_GRPC as well; "proxy" is RocketMQ through that client.
cd "$(dirname "${BASH_SOURCE[0]}")"
. peers/env.sh
. ./at-exit.sh
peer=$1
shift
driver=$peer
jars=$PEERS_HOME/lib/$peer
pids=$PEERS_HOME/$peer/pids
also=
case $peer in
  pipe) main=peers.BarePipe own="dir=$PEERS_HOME/pipe" ;;
  raftmq) main="peers.Bench peers.RaftMqDriver" jars=$RAFTMQ_LIB pids=$RAFTMQ_BENCH_DIR own="bootstrap=$RAFTMQ_BENCH_BOOTSTRAP" ;;
  baseline) main="peers.Bench peers.RaftMqDriver" jars=$BASELINE_LIB pids=$BASELINE_BENCH_DIR own="bootstrap=$BASELINE_BOOTSTRAP" ;;
  kafka) main="peers.Bench peers.KafkaDriver" own="kafkaPort=$KAFKA_PORT" ;;
  rocketmq) main="peers.Bench peers.RocketDriver" own="rmqNsPort=$RMQ_NS_PORT rmqPort=$RMQ_PORT" ;;
  gateway)
    peer=raftmq driver=rocketmq jars=$PEERS_HOME/lib/rocketmq pids=$RAFTMQ_BENCH_DIR
    main="peers.Bench peers.RocketDriver" own="namesrv=${RAFTMQ_BENCH_NAMESRV:?}"
    ;;
  grpc) peer=raftmq pids=$RAFTMQ_BENCH_DIR driver=grpc own="namesrv=${RAFTMQ_BENCH_NAMESRV:?} endpoints=${RAFTMQ_BENCH_GRPC:?}" ;;
  proxy) peer=rocketmq pids=$PEERS_HOME/rocketmq/pids driver=grpc own="rmqNsPort=$RMQ_NS_PORT endpoints=127.0.0.1:$RMQ_PROXY_PORT" ;;
esac
if [ "$driver" = grpc ]; then
  main="peers.Bench peers.GrpcDriver" jars=$PEERS_HOME/lib/grpc also=":$PEERS_HOME/classes/rocketmq:$PEERS_HOME/lib/rocketmq/*"
fi
histograms=$(ls "$RAFTMQ_LIB"/HdrHistogram-*.jar)
log=${BENCH_LOG:-$PEERS_HOME/client/last-$peer}
mkdir -p "$PEERS_HOME/client"
# shellcheck disable=SC2086
timeout -k 5 "${BENCH_LIMIT_S:-300}" "$JAVA" ${BENCH_JVM:--Xms$BENCH_HEAP -Xmx$BENCH_HEAP -XX:+AlwaysPreTouch -XX:+UseG1GC} -XX:-UsePerfData $OPENS \
  -Duser.home="$PEERS_HOME/client" -Drocketmq.client.logRoot="$PEERS_HOME/client/logs" \
  -Dorg.slf4j.simpleLogger.defaultLogLevel=error -Dslf4j.internal.verbosity=ERROR \
  -cp "$PEERS_HOME/classes/core:$PEERS_HOME/classes/$driver:$jars/*:$histograms$also" $main \
  peer="$peer" pids="$pids" $own "$@" 2>"$log.err" >"$log.out" &
# timeout has a process group of its own, which a terminal's Ctrl-C does not reach; what it is told, it passes on to all in it.
at_exit end_jobs
wait $! ||
  { echo "  $peer: a measurement failed; its last words:" >&2 && tail -5 "$log.err" >&2 && exit 1; }
