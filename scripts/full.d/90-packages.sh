#!/usr/bin/env bash
# Builds the Debian package and the archive; installs the package in a new Debian root, runs the broker as its service does, on data that the
# first release wrote, installs it once more as an upgrade, and removes it. From the package and from the archive, runs the manual's tour.
# First it checks the service and the upgrade from 0.10.0, with a stand-in for systemctl. Needs root, and a Debian mirror for the new root.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
# shellcheck source=scripts/lib/prerequisites.sh
source scripts/lib/prerequisites.sh
# shellcheck source=scripts/lib/debian-service.sh
source scripts/lib/debian-service.sh

[[ $(id -u) -eq 0 ]] || { echo 'not run: the packages (needs root)'; exit 0; }
can_run 'the packages' debootstrap unzip python3 ip:iproute2 man:man-db || exit 0

work=$(mktemp -d)
root=$work/root
broker=
end() {
  [[ -z $broker ]] || kill "$broker" 2>/dev/null || :
  umount --recursive --lazy "$root/proc" "$root/dev" 2>/dev/null || :
  rm -rf --one-file-system "$work"
}
trap end EXIT

say() { printf '%s\n' "$*"; }
inside() { chroot "$root" "$@"; }

free_port() { python3 -c 'import socket; s = socket.socket(); s.bind(("127.0.0.1", 0)); print(s.getsockname()[1])'; }
tcp=$(free_port)
address=127.0.0.1:$tcp

# start_broker: with the command line and the user of packaging/millrace.service, and ports that are free here.
start_broker() {
  local line deadline=$((SECONDS + 60))
  : >"$work/log"
  line=$(sed -n 's/^Environment=/env /p; s/^ExecStart=//p' "$root/lib/systemd/system/millrace.service")
  # shellcheck disable=SC2086  # a command line is a list of words
  chroot --userspec=millrace:millrace "$root" $line --set "tcp.port=$tcp" --set http.port=0 --set kafka.port=0 >"$work/log" 2>&1 &
  broker=$!
  until grep -q 'is ready: ' "$work/log"; do
    kill -0 "$broker" 2>/dev/null && [[ $SECONDS -lt $deadline ]] || { tail "$work/log" >&2; fail 'the installed broker did not start'; }
    sleep 0.1
  done
}

stop_broker() {
  kill "$broker"
  wait "$broker" || fail 'the installed broker did not stop cleanly'
  broker=
}

# tour ROOT FOLDER COMMAND   starts a broker with its defaults, and runs the tour of the manual in this folder as it stands. It has a network of
# its own, where all ports are free.
tour() {
  cat >"$1/tour.sh" <<'TOUR'
set -euo pipefail
cd "/$1"
: >/tmp/tour.log # Here, or the loop could find the last broker's line.
$2 serve --data "$(mktemp -d)" >/tmp/tour.log 2>&1 &
broker=$!
until grep -q 'is ready: ' /tmp/tour.log; do kill -0 "$broker" || { cat /tmp/tour.log; exit 1; }; sleep 0.1; done
sed -n 's/^\$ //p' docs/start/command-line-tour.md >/tmp/tour
while IFS= read -r -u 3 command; do
  echo "\$ $command"
  eval "$command"
done 3</tmp/tour
kill "$broker"
wait "$broker"
TOUR
  # shellcheck disable=SC2016  # for the inner shell
  unshare --net sh -c 'ip link set lo up && exec chroot "$0" bash /tour.sh "$@"' "$@" >"$work/tour" 2>&1 || { cat "$work/tour" >&2; fail 'the tour failed'; }
  grep -q '^0@0.*delayed$' "$work/tour" || { cat "$work/tour" >&2; fail 'the tour did not show its record'; }
}

rm -f target/millrace_*_all.deb target/millrace-*.tar.gz # Those of other versions would match below.
# shellcheck disable=SC2086
mvn --batch-mode --no-transfer-progress ${MAVEN_FLAGS:-} --quiet -Pquick,packages package
package=$(ls target/millrace_*_all.deb)
say "built: $package, $(ls target/millrace-*.tar.gz)"

debootstrap --variant=minbase --include=adduser,openjdk-25-jre-headless,ca-certificates trixie "$root" >"$work/debootstrap.log" ||
  { tail "$work/debootstrap.log" >&2; fail 'no new Debian root'; }
mount -t proc proc "$root/proc"
mount --rbind /dev "$root/dev" && mount --make-rslave "$root/dev"
cp "$package" "$root/millrace.deb"
check_service "$root" "$package"

inside dpkg --install /millrace.deb >/dev/null
gunzip -c src/test/resources/released/190c16c/data.zip.gz >"$work/data.zip"
unzip -q "$work/data.zip" 'one-node/*' -d "$work"
cp -r "$work/one-node/." "$root/var/lib/millrace/"
inside chown -R millrace:millrace /var/lib/millrace
start_broker
inside millrace topic list -b "$address" | tee "$work/topics"
grep -q '^codec-zstd ' "$work/topics" || fail 'the topics of the first release are missing'
inside millrace topic create installed -b "$address" >/dev/null
echo 'ATL:delayed' | inside millrace produce installed --key-separator : -b "$address" 2>/dev/null
stop_broker
say 'installed, and run on data of the first release'

diff -r target/packages/manual/debian "$root/usr/share/doc/millrace" --exclude=copyright || fail 'the package lacks files of its manual'
cmp target/THIRD-PARTY-NOTICES.txt "$root/usr/share/millrace/THIRD-PARTY-NOTICES.txt" || fail 'the package lacks the notices'
tour "$root" /usr/share/doc/millrace millrace
say 'the tour runs from the package'

start_broker
grep -q '/var/cache/millrace/millrace.classes-' "/proc/$broker/maps" || fail 'the broker runs without the class archive'
stop_broker
say 'started from the class archive that the installation made'

echo '# changed by hand' >>"$root/etc/millrace/server.yaml"
inside dpkg --install /millrace.deb >/dev/null
grep -q 'changed by hand' "$root/etc/millrace/server.yaml" || fail 'an upgrade replaced the settings'
start_broker
[[ $(inside millrace consume installed -b "$address" 2>/dev/null) == *ATL*delayed* ]] || fail 'the record is gone after the upgrade'
stop_broker
say 'installed again, with the same settings and data'

inside dpkg --purge millrace
[[ ! -e $root/usr/bin/millrace && ! -e $root/usr/share/millrace && ! -e $root/var/cache/millrace && ! -e $root/etc/millrace/server.yaml &&
  -d $root/var/lib/millrace/installed-0 ]] ||
  fail 'removing the package left files of it, or deleted the data'
say 'removed, and the data kept'

tar -xzf target/millrace-*.tar.gz -C "$root/opt"
cmp target/THIRD-PARTY-NOTICES.txt "$root"/opt/millrace-*/THIRD-PARTY-NOTICES.txt || fail 'the archive lacks the notices'
tour "$root" "$(cd "$root" && echo opt/millrace-*)" bin/millrace
man -l "$root"/opt/millrace-*/man/millrace.1 | sed -n 1,3p
say 'the tour runs from the archive'
