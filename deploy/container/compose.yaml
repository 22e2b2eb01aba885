# Three nodes. From the root of the unpacked release archive, or of a checkout after `mvn -B -DskipTests package`:
#   docker compose -f deploy/container/compose.yaml up --build
#   docker compose -f deploy/container/compose.yaml exec raftmq-1 raftmq cluster describe
# Clients inside the network use raftmq-1:9711,raftmq-2:9711,raftmq-3:9711.
#
# RocketMQ clients on the host use the name server 127.0.0.1:9876. Node 1 serves all their requests, so they stall while it is
# down. If 9876 or 10911 is in use on the host, choose others with NAMESRV_PORT and BROKER_PORT in the environment.
# RocketMQ clients inside the network use raftmq-2:9876;raftmq-3:9876, because node 1's routes name the host's address.
name: raftmq

x-node: &node
  image: raftmq
  build:
    context: ../..
    dockerfile: deploy/container/Dockerfile
  restart: unless-stopped
  stop_grace_period: 60s
  environment: &environment
    RAFTMQ_CLUSTER_INITIAL: 1@raftmq-1:9712:9711,2@raftmq-2:9712:9711,3@raftmq-3:9712:9711
    RAFTMQ_BOOTSTRAP: raftmq-1:9711,raftmq-2:9711,raftmq-3:9711
    RAFTMQ_JVM_OPTS: -Xmx1g
  healthcheck:
    # The image has no curl; bash opens the socket itself.
    test: ["CMD", "bash", "-c", "exec 9<>/dev/tcp/127.0.0.1/9713 && printf 'GET /health/ready HTTP/1.0\\r\\n\\r\\n' >&9 && read -r _ code _ <&9 && [ \"$$code\" = 200 ]"]
    interval: 5s
    timeout: 3s
    start_period: 30s

services:
  raftmq-1:
    <<: *node
    hostname: raftmq-1
    volumes: [data-1:/var/lib/raftmq]
    ports:
      - "9711:9711"
      - "9713:9713"
      - "127.0.0.1:${NAMESRV_PORT:-9876}:9876"
      - "127.0.0.1:${BROKER_PORT:-10911}:10911"
    environment:
      <<: *environment
      RAFTMQ_ROCKETMQ_SHARED_ADDRESS: "127.0.0.1:${BROKER_PORT:-10911}"
  raftmq-2:
    <<: *node
    hostname: raftmq-2
    volumes: [data-2:/var/lib/raftmq]
  raftmq-3:
    <<: *node
    hostname: raftmq-3
    volumes: [data-3:/var/lib/raftmq]

volumes:
  data-1:
  data-2:
  data-3:
