#!/usr/bin/env bash
# Starts RocketMQ's gRPC proxy in front of the cluster that start.sh started. stop.sh stops it with the rest.
# The proxy has no setting for its bind address, so its ports are open on all interfaces while it runs.
set -e
cd "$(dirname "${BASH_SOURCE[0]}")"
. ../env.sh
cluster=$PEERS_HOME/rocketmq
mkdir -p "$cluster/proxy"
cat >"$cluster/proxy/proxy.json" <<JSON
{
  "proxyMode": "CLUSTER",
  "rocketMQClusterName": "PeersCluster",
  "proxyClusterName": "PeersCluster",
  "namesrvAddr": "127.0.0.1:$RMQ_NS_PORT",
  "localServeAddr": "127.0.0.1",
  "grpcServerPort": $RMQ_PROXY_PORT,
  "remotingListenPort": $((RMQ_PROXY_PORT - 1))
}
JSON
read -ra jvm <<<"$BROKER_JVM $OPENS"
launch proxy "$cluster/pids/proxy.pid" "$cluster/proxy/out.log" "$JAVA" "${jvm[@]}" -Dpeers.home="$PEERS_HOME" \
  -Drocketmq.home.dir="$cluster/home" -Duser.home="$cluster/proxy" -Drocketmq.namesrv.addr="127.0.0.1:$RMQ_NS_PORT" \
  -cp "$PEERS_HOME/lib/rocketmq/*" org.apache.rocketmq.proxy.ProxyStartup -pc "$cluster/proxy/proxy.json"
wait_port "$RMQ_PROXY_PORT" 120
echo "proxy up: 127.0.0.1:$RMQ_PROXY_PORT"
