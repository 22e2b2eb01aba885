# shellcheck shell=bash disable=SC2153
# Class data sharing archives (docs/reference/installation.md). The kind "node" serves every command; "cli" is smaller and quicker to
# build, for machines that run no node. Needs common.sh and find_java.

# Sets CACHE_DIR, and two prefixes of file names: CACHE_PLACE for this installation, CACHE_CONTENT for its current jars and JDK.
# usage: locate_class_cache KIND
locate_class_cache() {
  local java place content
  CACHE_DIR=${XDG_CACHE_HOME:-${HOME:-/nonexistent}/.cache}/raftmq
  if [ "$1" = node ] && is_checkout; then CACHE_DIR=$DEPLOY_DIR/target/class-cache; fi
  CACHE_DIR=${RAFTMQ_CLASS_CACHE:-$CACHE_DIR}
  [ "$CACHE_DIR" != off ] || return 1
  case $CACHE_DIR in /*) ;; *) CACHE_DIR=$PWD/$CACHE_DIR ;; esac
  java=$(readlink -f "$JAVA") && place=$(cksum <<<"$java $RAFTMQ_LIB") || return 1
  # shellcheck disable=SC2012 # stat is not portable
  content=$(LC_ALL=C TZ=UTC TIME_STYLE=+%s ls -lLn "$java" "$RAFTMQ_LIB"/*.jar | awk '{ $1 = $2 = $3 = $4 = ""; print }' | cksum) || return 1
  CACHE_PLACE=$CACHE_DIR/$1-${place%% *}
  CACHE_CONTENT=$CACHE_PLACE-${content%% *}
} 2>/dev/null

# An archive is code, so only the user's own and root's are loaded.
is_trusted() { [ -O "$1" ] || [ -n "$(find -H "$1" -prune -user 0 ! -perm -002)" ]; }

# Sets CLASS_ARCHIVE, or fails if there is none. usage: find_class_archive KIND
find_class_archive() {
  locate_class_cache "$1" && is_trusted "$CACHE_DIR" || return 1
  for CLASS_ARCHIVE in "$CACHE_CONTENT"-*.jsa; do
    # The name ends with the size, because a truncated archive crashes the JVM.
    if is_trusted "$CLASS_ARCHIVE" && [ "$CLASS_ARCHIVE" = "$CACHE_CONTENT-$(($(wc -c <"$CLASS_ARCHIVE"))).jsa" ]; then return 0; fi
  done
  return 1
} 2>/dev/null

# An archive requires the same order of jars. Java expands a wildcard in the directory's order, which differs between the hosts of an image.
sorted_class_path() { printf '%s\n' "$RAFTMQ_LIB"/*.jar | LC_ALL=C sort | paste -s -d : -; }

options_allow_class_archive() {
  local conflict='-Xshare|Shared(Archive|Spaces)|ArchiveClasses|DumpLoaded|AOT|UseZGC|UseCompressed|CompactObject|ObjectAlignment'
  conflict+='|class-?path|class.loader|-module|OptionsFile|[[:space:]](-cp|@)'
  ! [[ " ${RAFTMQ_JVM_OPTS:-} ${JAVA_OPTS:-} ${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-} ${_JAVA_OPTIONS:-}" =~ $conflict ]]
}

# Adds the archive to JVM, or fails if there is none. Call it right after jvm_command. usage: use_class_archive KIND
use_class_archive() {
  local jars
  options_allow_class_archive && find_class_archive "$1" && jars=$(sorted_class_path 2>/dev/null) || return 1
  # Replaces the final "-cp PATH". On the command line the list would push the arguments beyond what process listings show.
  export CLASSPATH=$jars${JVM[${#JVM[@]} - 1]#"$RAFTMQ_LIB/*"}
  # The JVM ignores an archive that does not match its checksum, the jars or the JDK.
  JVM=("${JVM[@]:0:${#JVM[@]}-2}" "-XX:SharedArchiveFile=$CLASS_ARCHIVE" -Xshare:auto -XX:+VerifySharedSpaces '-Xlog:cds*=off,aot*=off')
}

# usage: can_build_class_archive KIND
can_build_class_archive() {
  locate_class_cache "$1" && (umask 077 && mkdir -p "$CACHE_DIR") && [ -O "$CACHE_DIR" ] && [ -w "$CACHE_DIR" ]
} 2>/dev/null

# Records the classes that a training run loads, and archives them. usage: build_class_archive KIND
build_class_archive() (
  work=$(mktemp -d "$CACHE_PLACE.work.XXXXXX") || exit
  trap 'rm -rf "$work"' EXIT
  jars=$(sorted_class_path)
  content=$CACHE_CONTENT
  # No settings, credentials or agents from the environment.
  java=(env -i "PATH=$PATH" "LANG=${LC_ALL:-${LC_CTYPE:-${LANG:-}}}" "$JAVA" "@$DEPLOY_DIR/lib/jvm.options" -Xms64m -XX:+UseSerialGC
    -XX:TieredStopAtLevel=1 "-Djava.io.tmpdir=$work" "-Duser.home=$work" "-XX:ErrorFile=$work/crash")
  if [ "$1" = node ]; then
    training=(-XX:ActiveProcessorCount=2 -cp "$jars:$RAFTMQ_SUITE/*" io.raftmq.chaos.scenario.NodeTraining "$work")
  else
    training=(-Dio.netty.jfr.enabled=false -Dslf4j.provider=org.slf4j.helpers.NOP_FallbackServiceProvider
      -cp "$jars" io.raftmq.client.cli.ClassCacheTraining)
  fi
  "${java[@]}" "-XX:DumpLoadedClassList=$work/classes" "${training[@]}" || exit
  "${java[@]}" -cp "$jars" -Xshare:dump "-XX:SharedClassListFile=$work/classes" "-XX:SharedArchiveFile=$work/archive" || exit
  if find_class_archive "$1"; then exit 0; fi # a concurrent build was faster
  rm -f "$CACHE_PLACE"-*.jsa
  # What earlier installations and killed builds have left.
  find "$CACHE_DIR/$1"-[0-9]* -prune \( -name '*-*-*-*.jsa' -mtime +30 -o -name '*.work.??????' -mtime +0 \) -exec rm -rf {} + || true
  mv "$work/archive" "$content-$(($(wc -c <"$work/archive"))).jsa"
)

# One build at a time. A build that fails leaves its lock, which delays the next attempt by an hour. usage: build_in_background KIND
build_in_background() {
  can_build_class_archive "$1" || return 0
  find "$CACHE_PLACE.build" -prune -mmin +60 -exec rm -rf {} + || true
  mkdir "$CACHE_PLACE.build" || return 0
  (
    sh -c 'renice -n 19 -p "$PPID"' || true
    build_class_archive "$1" && rmdir "$CACHE_PLACE.build"
  ) &
} </dev/null >/dev/null 2>&1

# Whether 2 GiB remain beside twice the heap in JVM, so that a build cannot push a node over a memory limit.
has_memory_to_spare() {
  local memory heap option sizes=()
  for option in "${JVM[@]}"; do
    case $option in -Xmx* | -XX:MaxRAM=*) sizes+=("$option") ;; esac
  done
  read -r memory heap _ < <(probe_jvm "${sizes[@]}")
  [ $((memory - 2 * heap)) -ge 2048 ]
}

# Builds the nodes' archive for later starts, once the given process has run for a minute. usage: build_after_start PID
build_after_start() {
  [ "${RAFTMQ_CLASS_CACHE:-}" != off ] && options_allow_class_archive || return 0
  # Two subshells, since the JVM that replaces this script would never reap a child.
  ( (
    for _ in {1..60}; do sleep 1 && kill -0 "$1" || exit; done
    if ! find_class_archive node && has_memory_to_spare; then build_in_background node; fi
  ) &) </dev/null >/dev/null 2>&1 || true
}
