# shellcheck shell=bash
# The checks of what the Debian package does to its service and its settings, with dpkg and Debian's helpers. A stand-in takes the place of
# systemctl, so no broker starts. To be sourced after prerequisites.sh.
readonly SERVICE_LINK=/etc/systemd/system/multi-user.target.wants/millrace.service

# former_package COMMIT FILE NEW_PACKAGE: a package with the scripts and the conffiles of a release, and without its jar.
former_package() {
  local tree
  tree=$(mktemp -d)
  chmod 755 "$tree"
  mkdir -p "$tree/DEBIAN" "$tree/etc/millrace" "$tree/lib/systemd/system"
  git archive "$1:packaging/debian" | tar -x -C "$tree/DEBIAN"
  git archive "$1:conf" | tar -x -C "$tree/etc/millrace"
  git show "$1:packaging/millrace.service" >"$tree/lib/systemd/system/millrace.service"
  # The build edits this file. It is that of the new package, and differs from it if its source has changed.
  dpkg-deb --fsys-tarfile "$3" | tar -xO ./usr/share/millrace/defaults/server.jvm.options >"$tree/etc/millrace/server.jvm.options"
  git diff --quiet "$1" -- conf/server.jvm.options || echo "# of $1" >>"$tree/etc/millrace/server.jvm.options"
  sed -i 's/\[\[version]]/0.0.1/; /^Depends:/d' "$tree/DEBIAN/control"
  chmod 755 "$tree"/DEBIAN/p*
  (cd "$tree" && find etc -type f -printf '/%p\n') >"$tree/DEBIAN/conffiles"
  dpkg-deb --root-owner-group --build "$tree" "$2" >/dev/null
  rm -r "$tree"
}

# add_stand_ins: a systemctl that keeps the service's state in files, and a setpriv that makes no class archive.
add_stand_ins() {
  mkdir -p "$service_root/run/systemd/system" "$service_root/stand-ins"
  ln -s /bin/true "$service_root/stand-ins/setpriv"
  cat >"$service_root/stand-ins/systemctl" <<'SYSTEMCTL'
#!/bin/sh
link=/etc/systemd/system/multi-user.target.wants/millrace.service
masked() { [ -L /etc/systemd/system/millrace.service ]; }
case " $* " in
  *' is-enabled '*) if masked; then echo masked; elif [ -L $link ]; then echo enabled; else echo disabled; fi ;;
  *' is-active '*) [ -e /run/active ] ;;
  *' enable --now '*) ! masked && mkdir -p ${link%/*} && ln -sf /lib/systemd/system/millrace.service $link && echo started >/run/active ;;
  *' disable --now '*) rm -f $link /run/active ;;
  *' start '*) ! masked && echo started >/run/active ;;
  *' try-restart '*) [ ! -e /run/active ] || echo restarted >/run/active ;;
  *' stop '*) rm -f /run/active ;;
  *' daemon-reload '*) ;;
  *) echo "unexpected: systemctl $*" >&2; exit 1 ;;
esac
SYSTEMCTL
  chmod 755 "$service_root/stand-ins/systemctl"
}

# root_dpkg ARGUMENT...: dpkg without a terminal, so that a question fails it.
root_dpkg() {
  local said
  said=$(chroot "$service_root" env PATH=/stand-ins:/usr/sbin:/usr/bin:/sbin:/bin dpkg "$@" </dev/null 2>&1) || fail "dpkg $*: $said"
}

# expect_service WHEN STATE: STATE is enabled or disabled, and then started, restarted or stopped.
expect_service() {
  local enabled=disabled active=stopped
  [[ ! -L $service_root$SERVICE_LINK ]] || enabled=enabled
  [[ ! -e $service_root/run/active ]] || active=$(<"$service_root/run/active")
  [[ "$enabled $active" == "$2" ]] || fail "$1, the service is $enabled and $active, expected $2"
  echo "ok      $1: $2"
}

check_installations() {
  root_dpkg --install /new.deb
  expect_service 'after an installation' 'enabled started'
  grep -qx 'data.dir: /var/lib/millrace' "$service_root/etc/millrace/server.yaml" || fail 'the settings lack the data directory'
  root_dpkg --remove millrace
  expect_service 'after a removal' 'enabled stopped'
  root_dpkg --install /new.deb
  expect_service 'installed after a removal' 'enabled started'
  rm "$service_root/run/active"
  root_dpkg --install /new.deb
  expect_service 'upgraded while stopped' 'enabled stopped'
  rm "$service_root$SERVICE_LINK"
  root_dpkg --remove millrace
  root_dpkg --install /new.deb
  expect_service 'disabled, removed and installed' 'disabled stopped'
  root_dpkg --purge millrace
  [[ ! -e $service_root/etc/millrace ]] || fail 'a purge left the settings'
}

check_prevented_starts() {
  rmdir "$service_root/run/systemd/system"
  root_dpkg --install /new.deb
  expect_service 'installed without a running systemd' 'enabled stopped'
  root_dpkg --purge millrace
  expect_service 'after a purge' 'disabled stopped'
  mkdir "$service_root/run/systemd/system"

  printf '#!/bin/sh\nexit 101\n' | install /dev/stdin "$service_root/usr/sbin/policy-rc.d"
  root_dpkg --install /new.deb
  expect_service 'installed with policy-rc.d' 'enabled stopped'
  echo started >"$service_root/run/active"
  root_dpkg --install /new.deb
  expect_service 'upgraded with policy-rc.d' 'enabled started'
  rm "$service_root/usr/sbin/policy-rc.d"
  root_dpkg --purge millrace

  mkdir -p "$service_root/etc/systemd/system"
  ln -s /dev/null "$service_root/etc/systemd/system/millrace.service"
  root_dpkg --install /new.deb
  [[ ! -e $service_root/run/active && -L $service_root/etc/systemd/system/millrace.service ]] || fail 'a masked service was started'
  echo 'ok      installed with a mask'
  root_dpkg --purge millrace
  rm "$service_root/etc/systemd/system/millrace.service"
}

check_options() {
  local options=$service_root/etc/millrace/server.jvm.options
  root_dpkg --install /new.deb
  echo '# a former default' | tee -a "$options" >>"$service_root/var/lib/millrace.defaults/server.jvm.options"
  root_dpkg --install /new.deb
  cmp "$options" "$service_root/usr/share/millrace/defaults/server.jvm.options" || fail 'unedited options kept their former defaults'
  echo 'ok      upgraded with unedited options'
  root_dpkg --purge millrace
  [[ ! -e $service_root/var/lib/millrace.defaults ]] || fail 'a purge left the former defaults'
}

check_upgrades() {
  local file settings=$service_root/etc/millrace
  root_dpkg --install /former.deb
  for file in "$settings"/*; do echo '# changed by hand' >>"$file"; done
  root_dpkg --install /new.deb
  expect_service 'upgraded from 0.10.0 with changed settings' 'enabled restarted'
  root_dpkg --install /new.deb
  for file in server.yaml server.jvm.options client.jvm.options; do
    grep -q 'changed by hand' "$settings/$file" || fail "an upgrade replaced $file"
  done
  root_dpkg --purge millrace
  expect_service 'purged after that upgrade' 'disabled stopped'
  [[ ! -e $settings ]] || fail 'a purge left the settings'

  root_dpkg --install /former.deb
  rm "$service_root$SERVICE_LINK" "$service_root/run/active"
  root_dpkg --install /new.deb
  root_dpkg --install /new.deb
  expect_service 'upgraded from a disabled 0.10.0' 'disabled stopped'
  root_dpkg --purge millrace

  root_dpkg --install /former.deb
  root_dpkg --remove millrace
  root_dpkg --install /new.deb
  expect_service 'installed after the removal of 0.10.0' 'enabled started'
  root_dpkg --purge millrace
}

# check_service ROOT PACKAGE: ROOT is a Debian system with the package's dependencies, and without the package.
check_service() {
  local service_root=$1 last_with_conffile=e30b40a
  cp "$2" "$service_root/new.deb"
  add_stand_ins
  check_installations
  check_prevented_starts
  check_options
  if git cat-file -e "$last_with_conffile^{commit}" 2>/dev/null; then
    former_package $last_with_conffile "$service_root/former.deb" "$2"
    check_upgrades
  else
    echo 'not run: upgrades of the package of 0.10.0 (needs its commit)'
  fi
  rm -r "$service_root/run/systemd/system" "$service_root/stand-ins"
}
