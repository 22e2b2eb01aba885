# at_exit COMMAND: runs it, and to its end, however the script ends. A trap of EXIT alone is cut short by a second signal,
# and there often is one: timeout(1) tells its child and then the whole process group, and people press Ctrl-C twice.
at_exit() {
  local deaf="trap '' HUP INT TERM"
  # shellcheck disable=SC2064
  {
    trap "$deaf; exit 129" HUP
    trap "$deaf; exit 130" INT
    trap "$deaf; exit 143" TERM
    trap "$deaf; $1" EXIT
  }
}

# Ends what runs in the background. Not by wait, which fails at once if a signal came just before the script went deaf.
end_jobs() {
  local job
  for job in $(jobs -p); do
    kill "$job" 2>/dev/null || true
    while kill -0 "$job" 2>/dev/null; do sleep 0.05; done
  done
}
