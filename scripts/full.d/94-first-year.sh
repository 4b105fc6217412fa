#!/usr/bin/env bash
# Follows docs/operate/maintaining-a-secure-cluster.md as printed. Each host has a network namespace, its own directories, and Debian's
# /etc/hosts with its own name at 127.0.1.1. A Java service and a page in Chromium send and read orders throughout, the page also through nginx.
# No send may fail, each order is stored once and read by all, and the page is never reloaded.
#
#   scripts/full.d/94-first-year.sh [SECTION...]
#
# A SECTION is a part of a heading, such as proxy or Rotate. The first section always runs. "Remove a node" needs "Add a node", and
# "Recover" needs both. programs/year has the applications, the checks, and stand-ins for ssh, sudo and systemctl.
# Environment: WORK_DIR (target/first-year), which is emptied, and gets the hosts' files and the logs.
# It needs root on Linux. All runs in namespaces that end with the script.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
# shellcheck source=scripts/lib/prerequisites.sh
source scripts/lib/prerequisites.sh
root=$PWD
programs=$root/scripts/full.d/programs/year
guide=$root/docs/operate/maintaining-a-secure-cluster.md
work=${WORK_DIR:-$root/target/first-year}

if [[ ${1:-} != --inside ]]; then
  # Debian's package would start a web server, so nginx is not installed unasked.
  if ! command -v nginx >/dev/null || ! unshare --net true 2>/dev/null; then
    echo "not run: the first year of a cluster (needs nginx, and root on Linux)"
    exit 0
  fi
  can_run 'the first year of a cluster' chromium openssl curl jq ip:iproute2 certutil:libnss3-tools || exit 0
  [[ -f target/millrace.jar ]] || fail 'target/millrace.jar is missing; build it with: mvn -q -Pquick package'
  for section in "$@"; do grep -q "^## .*$section" "$guide" || fail "the guide has no section with '$section'"; done
  scripts/class-archive.sh --if-needed
  exec unshare --net --pid --mount-proc --kill-child scripts/full.d/94-first-year.sh --inside "$@"
fi
shift

LAB_NET=10.0.1
# shellcheck source=scripts/lib/netlab.sh
source scripts/lib/netlab.sh
names=([1]=broker1 [2]=broker2 [3]=broker3 [4]=broker4 [5]=web)
unset "${!MILLRACE_@}" XDG_CONFIG_HOME
export PATH=$programs/bin:$root/scripts:$PATH HOME=$work/admin HOSTS=$work/hosts SITE=$work/site CLASSES=$work/classes:$root/target/millrace.jar
# The machine's few cores are better spent on four nodes and a browser than on the second compiler.
export MILLRACE_JAVA_OPTS=-XX:TieredStopAtLevel=1

# hosts_file OWN-NAME
hosts_file() {
  local i
  printf '127.0.0.1 localhost\n127.0.1.1 %s\n%s shop.example.org\n' "$1" "$(lab_host 5)"
  for i in "${!names[@]}"; do [[ ${names[i]} == "$1" ]] || echo "$(lab_host "$i") ${names[i]}"; done
}

# The changes of /etc and /run stay in memory, and only this script sees them.
make_hosts() {
  local i host
  mount -t tmpfs tmpfs /run
  mkdir /run/{netns,etc,overlay}
  mount -t overlay overlay -o lowerdir=/etc,upperdir=/run/etc,workdir=/run/overlay /etc
  id millrace &>/dev/null || useradd --system --user-group --no-log-init millrace
  mkdir -p /etc/{millrace,shop}
  hosts_file "$(hostname)" >/etc/hosts
  # JVMs name their files here by their pids, which are not unique across namespaces.
  mkdir -p /tmp/hsperfdata_root
  mount -t tmpfs -o mode=755 tmpfs /tmp/hsperfdata_root
  mount -t tmpfs tmpfs /mnt
  install -d -o millrace /mnt/backup
  lab_up 5
  for i in "${!names[@]}"; do
    host=$HOSTS/${names[i]}
    mkdir -p "$host"/{etc/{millrace,shop,nginx/conf.d},var/lib/{millrace,nginx},var/log/nginx}
    lab_ns "$i" >"$host/namespace"
    hosts_file "${names[i]}" >"$host/etc/hosts"
  done
}

# The site begins without a route to the cluster. The browser trusts its certificate, as it would one from a public CA.
start_site() {
  local nginx=$HOSTS/web/etc/nginx
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 1 -subj /CN=shop.example.org \
    -addext subjectAltName=DNS:shop.example.org -keyout /etc/ssl/shop.key -out /etc/ssl/shop.pem 2>/dev/null
  certutil -d "$HOME/.pki/nssdb" -A -t C,, -n site -i /etc/ssl/shop.pem
  echo 'pid /run/nginx.pid; events {} http { access_log off; ssl_protocols TLSv1.2 TLSv1.3; include conf.d/*.conf; }' >"$nginx/nginx.conf"
  sed '/^upstream/,/^}/d; /location ~/,/^  }/d' "$HOME/shop.conf" >"$nginx/conf.d/shop.conf"
  ssh web systemctl start nginx
}

# chosen_sections SECTION...: the guide with these sections, a check after each, and the last checks.
chosen_sections() {
  local IFS='|'
  echo "<!-- test: run source $programs/reader.sh -->"
  awk -v chosen="$*" '
    function check() { if (sections && is_shown) print "<!-- test: run expect_traffic -->" }
    /^## / { check(); is_shown = !sections++ || $0 ~ chosen }
    is_shown
    END { check() }' "$guide"
  echo '<!-- test: run expect_all_stored; run millrace cluster status --check; run millrace why -->'
}

rm -rf "$work"
mkdir -p "$HOME/.pki/nssdb" "$SITE"
cp docs/examples/secure-cluster/{maintain.sh,shop.conf} "$HOME"
cp "$programs"/{index.html,page.js} "$SITE"
javac -J-XX:TieredStopAtLevel=1 -nowarn -proc:none -cp target/millrace.jar -d "$work/classes" "$programs/Shop.java" \
  scripts/full.d/programs/manual/FollowPage.java src/test/java/io/millrace/testing/BrowserPage.java
make_hosts
start_site
chosen_sections "$@" >"$work/guide.md"
cd "$HOME"
lab_on "$LAB_CLIENT" java -XX:TieredStopAtLevel=1 -Xmx64m -Drepeat.seconds=180 -cp "$CLASSES" FollowPage "$work/guide.md" "$HOME" |
  while IFS= read -r line; do printf '%4d s  %s\n' "$SECONDS" "$line"; done || fail "the guide does not work as printed; see $work"
