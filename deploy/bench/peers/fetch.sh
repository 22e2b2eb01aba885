#!/usr/bin/env bash
# Brings the peers' jars from Maven Central into $PEERS_HOME/lib and compiles the load generator and its drivers into
# $PEERS_HOME/classes. usage: fetch.sh kafka|rocketmq|grpc|raftmq|baseline|pipe ...   (grpc after rocketmq)
# (RAFTMQ_LIB: RaftMQ's jars; without it nothing is compiled. BASELINE_LIB: the baseline's)
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")"
. ./env.sh
SRC=$(cd ../src && pwd)
mkdir -p "$PEERS_HOME/lib" "$PEERS_HOME/classes" "$PEERS_HOME/build"
for peer in "$@"; do
  case $peer in raftmq | baseline | pipe) continue ;; esac
  if ! cmp -s "$peer/pom.xml" "$PEERS_HOME/lib/$peer/.done"; then
    rm -rf "$PEERS_HOME/lib/$peer"
    mvn -q -B -f "$peer/pom.xml" -DbuildDirectory="$PEERS_HOME/build/$peer" \
      org.apache.maven.plugins:maven-dependency-plugin:3.6.1:copy-dependencies \
      -DincludeScope=runtime -DoutputDirectory="$PEERS_HOME/lib/$peer"
    cp "$peer/pom.xml" "$PEERS_HOME/lib/$peer/.done"
  fi
done
[ -n "${RAFTMQ_LIB:-}" ] || exit 0
histograms=$(ls "$RAFTMQ_LIB"/HdrHistogram-*.jar)

# usage: compile NAME CLASS_PATH SOURCE_DIR [SOURCE_DIR_IT_USES...]. Does nothing if none of these sources has changed.
compile() {
  local classes=$PEERS_HOME/classes/$1 stamp dir
  stamp=$(for dir in "${@:3}"; do cat "$SRC/$dir"/*.java; done | cksum)
  [ "$(cat "$classes/.done" 2>/dev/null)" != "$stamp" ] || return 0
  rm -rf "$classes"
  javac -J-XX:TieredStopAtLevel=1 -J-XX:+UseSerialGC -proc:none -Xlint:none -nowarn -d "$classes" -cp "$2" "$SRC/$3"/*.java
  echo "$stamp" >"$classes/.done"
}

compile report "$RAFTMQ_LIB/*" report
compile core "$histograms" core
core=$PEERS_HOME/classes/core:$histograms
for peer in "$@"; do
  case $peer in
    baseline) compile baseline "$core:$BASELINE_LIB/*" raftmq core ;;
    raftmq) compile raftmq "$core:$RAFTMQ_LIB/*" raftmq core ;;
    grpc) compile grpc "$core:$PEERS_HOME/lib/grpc/*:$PEERS_HOME/classes/rocketmq:$PEERS_HOME/lib/rocketmq/*" grpc rocketmq core ;;
    *) compile "$peer" "$core:$PEERS_HOME/lib/$peer/*" "$peer" core ;;
  esac
done
