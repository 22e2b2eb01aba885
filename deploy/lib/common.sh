# Shared by the scripts of this directory (bash). Finds Java, builds when needed, and knows where the jars are.

DEPLOY_DIR=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd -P)
REPOSITORY_DIR=$(dirname "$DEPLOY_DIR")
# An installation without sources sets this to where its jars are.
RAFTMQ_LIB=${RAFTMQ_LIB:-$DEPLOY_DIR/target/lib}
# The chaos suite's jar (quickstart, example shop, fault injection) is kept off the server's class path.
RAFTMQ_SUITE=${RAFTMQ_SUITE:-$DEPLOY_DIR/target/suite}

fail() {
  printf '%s: %s\n' "${0##*/}" "$1" >&2
  exit "${2:-1}"
}

# Sets JAVA to a Java of at least version 17.
find_java() {
  if [ -n "${JAVA_HOME:-}" ]; then
    JAVA=$JAVA_HOME/bin/java
    [ -x "$JAVA" ] || fail "JAVA_HOME is $JAVA_HOME, but there is no bin/java in it"
  else
    JAVA=$(command -v java) || fail "no java on the PATH: install JDK 17 (Debian: openjdk-17-jdk-headless) or set JAVA_HOME"
  fi
  # The release file is read instead of starting a JVM for a tenth of a second only to ask its version.
  local home version release
  home=$(dirname "$(dirname "$(readlink -f "$JAVA")")")
  release=$home/release
  [ -r "$release" ] || return 0
  version=$(sed -n 's/^JAVA_VERSION="\([0-9]*\).*/\1/p' "$release")
  [ "${version:-17}" -ge 17 ] || fail "$JAVA is Java $version; RaftMQ needs 17 or newer"
}

# Whether the jars are there and no source is newer than the stamp that the build leaves. Takes milliseconds.
is_built() {
  local stamp=$DEPLOY_DIR/target/built
  [ -f "$stamp" ] || return 1
  [ -z "$(cd "$REPOSITORY_DIR" && find pom.xml */pom.xml */src/main -newer "$stamp" -print -quit 2>/dev/null)" ]
}

# Builds the jars unless they are up to date, or there are no sources (an installation), or RAFTMQ_NO_BUILD is set.
ensure_built() {
  [ -z "${RAFTMQ_NO_BUILD:-}" ] || return 0
  if [ ! -f "$REPOSITORY_DIR/pom.xml" ]; then
    ls "$RAFTMQ_LIB"/broker-node-*.jar >/dev/null 2>&1 || fail "no RaftMQ jars in $RAFTMQ_LIB"
    return
  fi
  is_built && return
  command -v mvn >/dev/null || fail "the jars must be built and there is no mvn on the PATH: install Maven 3.8 or newer"
  echo "Building RaftMQ (the first time takes some minutes, mostly downloads) ..." >&2
  # Deleted first: a node that runs keeps the jars it has open, where writing into them would crash it.
  rm -f "$RAFTMQ_LIB"/*.jar "$DEPLOY_DIR"/target/suite/*.jar
  (cd "$REPOSITORY_DIR" && mvn -B -q -Dmaven.test.skip=true -Dmaven.artifact.threads=12 package >&2) || fail "the build failed; its messages are above"
}

# Without a locale (cron, systemd, a bare container), or with one that is not installed, Java reads arguments and paths as ASCII.
use_utf8_without_locale() {
  [[ $OSTYPE == linux* ]] || return 0
  case $(locale charmap 2>&1 || true) in
    *ANSI_X3.4* | *locale:*) { export LC_ALL=C.UTF-8; } 2>/dev/null ;;
  esac
}

# Fills JVM with the beginning of every command line: java, flags, class path.
jvm_command() {
  use_utf8_without_locale
  # The JVM stops threads by SIGUSR2 when a flight recording samples them, and JRaft takes that signal for itself: each
  # sample would print a line a partition, and none be taken. So the JVM is given one that nobody uses (SIGSTKFLT).
  export _JAVA_SR_SIGNUM=${_JAVA_SR_SIGNUM:-16}
  JVM=("$JAVA" "@$DEPLOY_DIR/lib/jvm.options")
  # The JVM refuses two collectors, and a heap that begins larger than it may become. So a collector that is chosen comes alone,
  # and a heap of another size begins with that size.
  local chosen=" ${RAFTMQ_JVM_OPTS:-} "
  chosen=${chosen//[[:space:]]/ }
  [[ $chosen =~ " -XX:+Use"[A-Za-z0-9]+"GC " ]] || JVM+=("@$DEPLOY_DIR/lib/collector.options")
  if [[ $chosen =~ " -Xmx"([^ ]+) ]]; then JVM+=("-Xms${BASH_REMATCH[1]}"); fi
  # Messages pass through the whole young generation, and miss the processor's table of pages less often where these are huge.
  # A JVM refuses the flag on other systems than Linux, and warns where the kernel has none to give.
  if grep -qs '\[always\]\|\[madvise\]' /sys/kernel/mm/transparent_hugepage/enabled; then JVM+=(-XX:+UseTransparentHugePages); fi
  # Split on purpose: the variable holds several flags.
  # shellcheck disable=SC2206
  JVM+=(${RAFTMQ_JVM_OPTS:-} -cp "$RAFTMQ_LIB/*")
}

# Replaces this process with a main class of the chaos suite. usage: exec_suite CLASS [ARGUMENT...]
exec_suite() {
  compgen -G "$RAFTMQ_SUITE/chaos-tests-*.jar" >/dev/null ||
    fail "no chaos-tests jar in $RAFTMQ_SUITE: copy deploy/target/suite from the build there, or set RAFTMQ_SUITE"
  jvm_command
  JVM[${#JVM[@]} - 1]+=":$RAFTMQ_SUITE/*"
  exec "${JVM[@]}" -Draftmq.deploy="$DEPLOY_DIR" \
    -Dslf4j.provider=org.slf4j.helpers.NOP_FallbackServiceProvider -Dslf4j.internal.verbosity=ERROR "$@"
}
