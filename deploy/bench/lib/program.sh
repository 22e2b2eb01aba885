# shellcheck shell=bash
# Runs a benchmark that starts its own clusters, in directories named cluster-*, and stops them however it ends.

clean_up() {
  end_jobs
  for directory in "$work"/cluster-*; do
    [ ! -d "$directory" ] || "$DEPLOY_DIR/cluster" stop --dir "$directory" >/dev/null
  done
  if [ -n "$measured" ]; then rm -rf "$work"; else echo "The nodes' data and logs are kept in $work" >&2; fi
}

# usage: run_program PACKAGE.CLASS START_SECONDS OWN_JVM_OPTION NODE_JVM_OPTIONS ARGUMENT...
# The class gets the cluster script, a working directory and the base port before these arguments.
run_program() {
  local package=${1%%.*}
  find_java
  ensure_built
  export RAFTMQ_NO_BUILD=1 RAFTMQ_START_SECONDS=$2
  work=$(mktemp -d "${TMPDIR:-/tmp}/raftmq-$package-bench.XXXXXX")
  measured=
  at_exit clean_up

  "$JAVA" -XX:TieredStopAtLevel=1 -m jdk.compiler/com.sun.tools.javac.Main -proc:none -d "$work/classes" \
    -cp "$(printf '%s:' "$RAFTMQ_LIB"/*.jar)$work/classes" "$BENCH_DIR"/src/{nodes,"$package"}/*.java
  jvm_command
  JVM[${#JVM[@]} - 1]+=":$work/classes"
  RAFTMQ_JVM_OPTS="$4 ${RAFTMQ_JVM_OPTS:-}" \
    "${JVM[@]}" "$3" -Dslf4j.provider=org.slf4j.helpers.NOP_FallbackServiceProvider -Dslf4j.internal.verbosity=ERROR \
    "$1" "$DEPLOY_DIR/cluster" "$work" "${RAFTMQ_BENCH_PORT:-23710}" "${@:5}" &
  wait $!
  measured=yes
}
