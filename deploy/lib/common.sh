# Shared by the scripts of this directory (bash). Finds Java, builds when needed, and knows where the jars are.

DEPLOY_DIR=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd -P)
REPOSITORY_DIR=$(dirname "$DEPLOY_DIR")

# Only a checkout builds. It is recognized by RaftMQ's own sources, since an installation may lie beside any pom.xml.
is_checkout() {
  [ "$DEPLOY_DIR" -ef "$REPOSITORY_DIR/deploy" ] && [ -f "$REPOSITORY_DIR/broker-node/src/main/java/io/raftmq/broker/Main.java" ]
}

# This directory is deploy/ in a checkout or a copy of it, and bin/ in the release archive.
# RAFTMQ_SUITE holds the chaos suite's jar (quickstart, example shop, fault injection), which is kept off the server's class path.
if is_checkout || [ -d "$DEPLOY_DIR/target/lib" ]; then
  RAFTMQ_LIB=${RAFTMQ_LIB:-$DEPLOY_DIR/target/lib}
  RAFTMQ_SUITE=${RAFTMQ_SUITE:-$DEPLOY_DIR/target/suite}
else
  RAFTMQ_LIB=${RAFTMQ_LIB:-$REPOSITORY_DIR/lib}
  RAFTMQ_SUITE=${RAFTMQ_SUITE:-$REPOSITORY_DIR/lib/suite}
fi

. "$DEPLOY_DIR/lib/class-cache.sh"

fail() {
  printf '%s: %s\n' "${0##*/}" "$1" >&2
  exit "${2:-1}"
}

# Sets JAVA to a Java of at least version 25, and JAVA_FEATURE and JAVA_LIBC to its version and C library if those are known.
find_java() {
  if [ -n "${JAVA_HOME:-}" ]; then
    JAVA=$JAVA_HOME/bin/java
    [ -x "$JAVA" ] || fail "JAVA_HOME is $JAVA_HOME, but there is no bin/java in it"
  else
    JAVA=$(command -v java) || fail "no java on the PATH: install JDK 25 or set JAVA_HOME"
  fi
  # The release file is read instead of starting a JVM for a tenth of a second only to ask its version.
  local home release
  home=$(dirname "$(dirname "$(readlink -f "$JAVA")")")
  release=$home/release
  [ -r "$release" ] || return 0
  JAVA_FEATURE=$(sed -n 's/^JAVA_VERSION="\([0-9]*\).*/\1/p' "$release")
  JAVA_LIBC=$(sed -n 's/^LIBC="\(.*\)"/\1/p' "$release")
  [ "${JAVA_FEATURE:-25}" -ge 25 ] || fail "$JAVA is Java $JAVA_FEATURE; RaftMQ needs 25 or newer"
}

# Whether the jars are there and no source, template or resource is newer than the stamp that the build leaves. Takes milliseconds.
is_built() {
  local stamp=$DEPLOY_DIR/target/built
  [ -f "$stamp" ] || return 1
  [ -z "$(cd "$REPOSITORY_DIR" && find pom.xml */pom.xml */src/main {broker-node/{partition,core,gateway,tools},chaos-tests/examples}/{pom.xml,src/main} \
    -newer "$stamp" -print -quit 2>/dev/null)" ]
}

# Builds the jars unless they are up to date, or there are no sources (an installation), or RAFTMQ_NO_BUILD is set.
ensure_built() {
  [ -z "${RAFTMQ_NO_BUILD:-}" ] || return 0
  if ! is_checkout; then
    ls "$RAFTMQ_LIB"/broker-node-*.jar >/dev/null 2>&1 || fail "no RaftMQ jars in $RAFTMQ_LIB"
    return
  fi
  is_built && return
  command -v mvn >/dev/null || fail "the jars must be built and there is no mvn on the PATH: install Maven 3.10 or newer"
  echo "Building RaftMQ (the first time takes some minutes, mostly downloads) ..." >&2
  # Deleted first: a node that runs keeps the jars it has open, where writing into them would crash it.
  rm -f "$DEPLOY_DIR"/target/built "$DEPLOY_DIR"/target/lib/*.jar "$DEPLOY_DIR"/target/suite/*.jar
  # Maven would keep compiling the class that it generated from a template that has been deleted since.
  rm -rf "$REPOSITORY_DIR/broker-node/target/generated-sources/jte"
  (cd "$REPOSITORY_DIR" && mvn -B -q -Dmaven.test.skip=true -Dmaven.artifact.threads=12 -pl deploy -am package >&2) ||
    fail "the build failed; its messages are above"
}

# Without a locale (cron, systemd, a bare container), or with one that is not installed, Java reads arguments and paths as ASCII.
use_utf8_without_locale() {
  [[ $OSTYPE == linux* ]] || return 0
  case $(locale charmap 2>&1 || true) in
    *ANSI_X3.4* | *locale:*) { export LC_ALL=C.UTF-8; } 2>/dev/null ;;
  esac
}

# Fills JVM with the beginning of every command line: java, flags, class path.
# usage: jvm_command [tool|server|standalone|local]
jvm_command() {
  use_utf8_without_locale
  # The JVM stops threads by SIGUSR2 when a flight recording samples them, and JRaft takes that signal for itself: each
  # sample would print a line a partition, and none be taken. So the JVM is given one that nobody uses (SIGSTKFLT).
  export _JAVA_SR_SIGNUM=${_JAVA_SR_SIGNUM:-16}
  JVM=("$JAVA" "@$DEPLOY_DIR/lib/jvm.options")
  # Messages pass through the whole young generation, and miss the processor's table of pages less often where these are huge.
  # A JVM refuses the flag on other systems than Linux, and warns where the kernel has none to give.
  if grep -qs '\[always\]\|\[madvise\]' /sys/kernel/mm/transparent_hugepage/enabled; then JVM+=(-XX:+UseTransparentHugePages); fi
  local kind=${1:-tool}
  if [ "$kind" != tool ]; then
    if [ "${JAVA_LIBC:-}" = musl ]; then
      echo "${0##*/}: warning: nodes are not supported on Alpine (musl), and the release archive lacks its native libraries: use a system or image with glibc" >&2
    fi
    . "$DEPLOY_DIR/lib/sizing.sh"
    add_node_options "$kind"
  else
    # The JVM refuses two collectors, and an initial heap above the maximum.
    local own=" ${RAFTMQ_JVM_OPTS:-} " collector='-XX:[+]Use[A-Za-z0-9]+GC[[:space:]]' heap='[[:space:]]-Xmx([^[:space:]]+)'
    [[ "${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-} ${_JAVA_OPTIONS:-}$own" =~ $collector ]] || JVM+=("@$DEPLOY_DIR/lib/collector.options")
    if [[ $own =~ $heap ]]; then JVM+=("-Xms${BASH_REMATCH[1]}"); fi
    # Split on purpose: the variable holds several flags.
    # shellcheck disable=SC2206
    JVM+=($own)
  fi
  JVM+=(-cp "$RAFTMQ_LIB/*")
}

# Replaces this process with a main class of the chaos suite. usage: exec_suite CLASS [ARGUMENT...]
exec_suite() {
  compgen -G "$RAFTMQ_SUITE/chaos-tests-*.jar" >/dev/null ||
    fail "no chaos-tests jar in $RAFTMQ_SUITE: restore it from the release archive, or set RAFTMQ_SUITE"
  jvm_command
  local class_path=$((${#JVM[@]} - 1))
  JVM[class_path]="$RAFTMQ_LIB/*:$RAFTMQ_SUITE/*"
  use_class_archive node || true
  exec "${JVM[@]}" -Draftmq.deploy="$DEPLOY_DIR" \
    -Dslf4j.provider=org.slf4j.helpers.NOP_FallbackServiceProvider -Dslf4j.internal.verbosity=ERROR "$@"
}
