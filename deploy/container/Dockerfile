# A RaftMQ node in a container. Build from the root of the unpacked release archive, or of a checkout
# after `mvn -B -DskipTests package`:
#   docker build -f deploy/container/Dockerfile -t raftmq .
#   docker run -p 127.0.0.1:9711:9711 -p 127.0.0.1:9713:9713 -p 127.0.0.1:9876:9876 -p 127.0.0.1:10911:10911 \
#     -p 127.0.0.1:9874:9874 -p 127.0.0.1:10909:10909 -p 127.0.0.1:8081:8081 -e RAFTMQ_HTTP_ADMIN=true -v raftmq:/var/lib/raftmq raftmq
# That is a single node for this machine, with its console at http://127.0.0.1:9713/; compose.yaml has three. Nobody has to
# log in, so read docs/operations/security.md before you publish a port on another address.
# Nothing is compiled here, so that the image holds exactly the jars that were tested.
ARG BASE=eclipse-temurin:25-jre
FROM $BASE

RUN groupadd --system --gid 9710 raftmq && useradd --system --uid 9710 --gid raftmq --home-dir /var/lib/raftmq raftmq \
    && mkdir -p /var/lib/raftmq && chown raftmq:raftmq /var/lib/raftmq

COPY deploy/target/archive/lib /opt/raftmq/lib
COPY deploy/target/archive/licenses /opt/raftmq/licenses
COPY deploy/target/archive/LICENSE deploy/target/archive/NOTICE /opt/raftmq/
COPY deploy/target/archive/bin /opt/raftmq/bin
COPY deploy/container/entrypoint /opt/raftmq/bin/
# Earlier images had the scripts in this directory.
RUN ln -s bin /opt/raftmq/deploy

ENV PATH=/opt/raftmq/bin:$PATH

# The class archive, which shortens every start. The image also works without it.
ENV RAFTMQ_CLASS_CACHE=/opt/raftmq/cache
RUN mkdir /opt/raftmq/cache && (class-cache >/dev/null || true) && chmod -R a+rX /opt/raftmq/cache

USER raftmq
VOLUME /var/lib/raftmq
# Clients, Raft, HTTP (health, metrics); name server, broker and gRPC for RocketMQ clients; the VIP ports of the first two.
EXPOSE 9711 9712 9713 9876 10911 8081 9874 10909

ENTRYPOINT ["/opt/raftmq/bin/entrypoint"]
CMD ["server"]
