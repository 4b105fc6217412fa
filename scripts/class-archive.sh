#!/usr/bin/env bash
# Makes and finds the class archive: the classes that nodes and commands load, already parsed and verified. It halves the CPU time of a
# start. The launcher, millrace, calls this script by itself.
#
#   scripts/class-archive.sh               makes the archive now
#   scripts/class-archive.sh --if-needed   the same, unless a usable one exists
#   scripts/class-archive.sh --find        prints the path of the usable archive, if there is one
#   scripts/class-archive.sh --while PID   makes it at the lowest priority once that broker has started, and exits when the broker does
#
# The archive is beside the jar, or in the user's cache if that folder is read-only.
# Environment: MILLRACE_JAR (target/millrace.jar, or that of the package), JAVA_HOME, XDG_CACHE_HOME (~/.cache).
set -euo pipefail
self=${BASH_SOURCE[0]}
if [[ -L $self ]]; then self=$(readlink -f "$self"); fi
[[ $self == */* ]] || self=./$self
jar=${self%/*}/../target/millrace.jar
# In a package the jar is beside the script's folder.
if [[ -f ${self%/*}/../millrace.jar ]]; then jar=${self%/*}/../millrace.jar; fi
jar=${MILLRACE_JAR:-$jar}
[[ $jar == */* ]] || jar=./$jar
java=$(command -v "${JAVA_HOME:+$JAVA_HOME/bin/}java") || java=
broker=
child=
work=

fail() {
  echo "class-archive.sh: $1" >&2
  exit 1
}

# identify: sets the folders, and the name of this jar's archives. An archive is called NAME.classes-KEY-CHECKSUM.jsa, so one rename
# publishes it with its checksum. The key stands for all that the JVM requires to be unchanged.
identify() {
  local size version
  [[ -f $jar ]] || fail "$jar is missing"
  [[ -n $java ]] || fail 'no java on the PATH; install a JDK 25 or newer, or set JAVA_HOME'
  beside=$(CDPATH='' cd -P "${jar%/*}/" && pwd)
  cache=${XDG_CACHE_HOME:-${HOME:-/nonexistent}/.cache}/millrace
  name=${jar##*/}
  jar=$beside/$name
  name=${name%.jar}
  read -r _ _ jar_owner _ size _ < <(ls -lLn "$jar")
  # This option starts no JVM.
  version=$(JDK_JAVA_OPTIONS='' "$java" -fullversion 2>&1)
  read -r key _ < <(echo "$jar $size $(date -r "$jar" +%s) $version" | cksum)
}

# is_protected PATH TYPE: whether only those can change this file or folder who can also change the jar or this process. An archive is code.
is_protected() {
  [[ -n $(find "$1" -prune -type "$2" \( -user "$EUID" -o -user 0 -o -user "$jar_owner" \) ! -perm -020 ! -perm -002 2>/dev/null) ]]
}

# find_archive: prints the path of an intact archive of this jar and JDK, or fails. A JVM can crash on a corrupt one.
find_archive() {
  local file sum
  for file in "$beside/$name.classes-$key"-*.jsa "$cache/$name.classes-$key"-*.jsa; do
    if [[ ! -r $file ]] || ! is_protected "$file" f; then continue; fi
    [[ $file == "$beside/$name".* ]] || is_protected "$cache" d || continue
    read -r sum _ < <(cksum <"$file") || continue
    if [[ $file == *-$sum.jsa ]]; then
      echo "$file"
      return
    fi
  done
  return 1
}

# choose_folder: sets the folder for a new archive, or fails. A home without a cache gets none: it may be a broker's data directory.
choose_folder() {
  folder=$beside
  if [[ -w $folder && -z $(find "$folder" -prune -perm -002) ]]; then return; fi
  folder=$cache
  # Under sudo, the home may be that of another user.
  if [[ ! -e $folder && -O ${folder%/*} ]]; then mkdir -m 700 "$folder" 2>/dev/null || :; fi
  [[ -O $folder && -w $folder ]] && is_protected "$folder" d
}

end() {
  if [[ -n $child ]]; then
    kill -9 "$child" 2>/dev/null || :
    wait "$child" 2>/dev/null || :
  fi
  [[ -z $work ]] || rm -rf "$work"
}

# claim NAME: makes a folder to work in, or fails if another process has it. Deletes those of killed processes first.
claim() {
  local other pid
  for other in "$folder/$name".jsa.work-*; do
    [[ -d $other && -O $other ]] || continue
    pid=$(cat "$other/pid" 2>/dev/null) || pid=
    if { [[ -n $pid ]] && ! kill -0 "$pid" 2>/dev/null; } || [[ -n $(find "$other" -prune -mmin +60) ]]; then rm -rf "$other"; fi
  done
  mkdir -m 700 "$folder/$name.jsa.work-$1" || return
  work=$folder/$name.jsa.work-$1
  echo $$ >"$work/pid"
}

# pause: a second; exits if the broker has.
pause() {
  sleep 1
  kill -0 "$broker" 2>/dev/null || exit 0
}

# run_java OPTION...: without the user's variables, whose settings and agents are meant for a real broker.
run_java() {
  local code=0
  env -i PATH="$PATH" HOME="$work" LC_ALL="${LC_ALL:-${LC_CTYPE:-${LANG:-C}}}" "$java" -Xmx384m -XX:+ExitOnOutOfMemoryError -XX:-UsePerfData \
    -XX:ErrorFile="$work/crash.log" -Duser.home="$work" "$@" >>"$work/log" 2>&1 &
  child=$!
  while [[ -n $broker ]] && kill -0 "$child" 2>/dev/null; do pause; done
  wait "$child" || code=$?
  child=
  return "$code"
}

# write_archive: of the classes that a training run loads. It serves the serial collector and G1 alike.
write_archive() {
  local sum
  # The run ends before the second compiler has paid for itself.
  run_java -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Dvertx.disableDnsResolver=true -XX:DumpLoadedClassList="$work/loaded" \
    -jar "$jar" --training-run "$work" || return
  # Threads that race list a lambda twice, on which the JDK can crash. Kafka's clients only served the run.
  awk '!seen[$0]++ && !/^(@lambda-proxy )?org\/apache\/kafka\/clients\/(consumer|producer)\/internals/' "$work/loaded" >"$work/classes" || return
  run_java -Xshare:dump -XX:SharedClassListFile="$work/classes" -XX:SharedArchiveFile="$work/archive" -Xlog:cds=error -cp "$jar" || return
  read -r sum _ < <(cksum <"$work/archive") || return
  chmod 444 "$work/archive" && mv -f "$work/archive" "$folder/$name.classes-$key-$sum.jsa"
}

# delete_old_archives: keeps the two newest, for somebody who alternates between two JDKs. Release 0.9.0 used the last two names.
delete_old_archives() {
  local file
  # shellcheck disable=SC2012  # Only ls sorts by time everywhere.
  ls -t "$folder/$name".classes-*.jsa | tail -n +3 | while IFS= read -r file; do rm -f "$file"; done
  rm -f "$folder/$name.jsa.log" "$folder/$name.jsa" "$folder/$name-cluster.jsa"
}

# make_archive: leaves the output of a failure in NAME.jsa.log, whose first line is the key.
make_archive() {
  echo "$key" >"$work/log"
  if ! write_archive; then
    tail -n 5 "$work/log" >&2
    mv -f "$work/log" "$folder/$name.jsa.log"
    fail "no archive was written; see $folder/$name.jsa.log"
  fi
  delete_old_archives
}

make_now() {
  choose_folder || fail "cannot write to $beside or $cache, or other users can; set XDG_CACHE_HOME to a folder of your own"
  claim $$ || fail "cannot write to $folder"
  make_archive
}

has_failed_today() {
  local log=$folder/$name.jsa.log
  [[ -f $log && $(head -n 1 "$log") == "$key" && -z $(find "$log" -mmin +1440) ]]
}

# has_room: whether the broker can spare the disk space and the memory. The JVM is asked, since it knows the limit of a container.
has_room() {
  local disk_kb limit_bytes free_kb gib=$((1 << 20))
  disk_kb=$(df -Pk "$folder" | awk 'NR == 2 { print $4 }')
  limit_bytes=$(env -i PATH="$PATH" "$java" -XX:+UseSerialGC -Xms8m -XX:MaxRAMPercentage=100 -XX:+PrintFlagsFinal -version 2>&1 |
    awk '$2 == "MaxHeapSize" { print $4 }')
  # Only Linux has this command.
  free_kb=$(LC_ALL=C free -k 2>/dev/null | awk '$1 == "Mem:" { print $7 }') || free_kb=
  ((${disk_kb:-0} >= 2 * gib && ${limit_bytes:-0} / 1024 >= 3 * gib / 2 && ${free_kb:-$gib} >= gib))
}

# make_in_background: of brokers that start together one makes the archive, and another takes over if that one exits.
make_in_background() {
  local descriptor second
  # Whoever started the broker may wait for a pipe or a lock to be closed. Bash reads this script from 255.
  for descriptor in /dev/fd/*; do
    descriptor=${descriptor##*/}
    if ((descriptor > 2 && descriptor != 255)); then eval "exec $descriptor>&-"; fi
  done
  renice -n 19 -p $$ >/dev/null || :
  # If memory runs out, Linux kills these processes and not the broker.
  choom -n 1000 -p $$ >/dev/null 2>&1 || :
  while :; do
    for ((second = 0; second < 15; second++)); do pause; done
    identify
    if find_archive || ! choose_folder || has_failed_today || ! has_room; then return; fi
    if claim background; then break; fi
  done
  # Another process may have finished just before the claim.
  find_archive || make_archive
}

trap end EXIT
trap 'exit 1' HUP INT TERM
case ${1:-} in
  '') identify; make_now ;;
  --if-needed) identify; find_archive >/dev/null || make_now ;;
  --find) identify; find_archive || : ;;
  --while) broker=${2:?the pid of a broker is missing}; make_in_background ;;
  *) sed -n '2,/^set /{/^set /d;s/^# \{0,1\}//;p;}' "$self"; exit 2 ;;
esac
