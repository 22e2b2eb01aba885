# A RaftMQ node in a container. Build from the repository's root, after `mvn -B -DskipTests clean package`:
#   docker build -f deploy/container/Dockerfile -t raftmq .
#   docker run -p 9711:9711 -p 9876:9876 -p 10911:10911 -v raftmq:/var/lib/raftmq raftmq
# That is a single node; compose.yaml has three.
# Nothing is compiled here, so that the image holds exactly the jars that were tested.
FROM eclipse-temurin:17-jre

RUN groupadd --system --gid 9710 raftmq && useradd --system --uid 9710 --gid raftmq --home-dir /var/lib/raftmq raftmq \
    && mkdir -p /var/lib/raftmq && chown raftmq:raftmq /var/lib/raftmq

COPY deploy/target/lib /opt/raftmq/lib
COPY deploy/raftmq deploy/container/entrypoint /opt/raftmq/deploy/
COPY deploy/lib /opt/raftmq/deploy/lib

ENV RAFTMQ_LIB=/opt/raftmq/lib \
    PATH=/opt/raftmq/deploy:$PATH

USER raftmq
VOLUME /var/lib/raftmq
# Clients, Raft, HTTP (health, metrics); name server and broker for RocketMQ clients.
EXPOSE 9711 9712 9713 9876 10911

ENTRYPOINT ["/opt/raftmq/deploy/entrypoint"]
CMD ["server"]
