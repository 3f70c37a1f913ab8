#!/bin/bash
# debian-package.sh SCRATCH [PACKAGE]: installs, runs, upgrades and purges the package in an overlay of this system. It must run in new
# mount, network and process namespaces. Without a package it only finds out whether the machine allows that.
set -euxo pipefail
[ $$ = 1 ]
scratch=$1
mount -t tmpfs tmpfs "$scratch"
mkdir "$scratch"/{upper,work,root}
root=$scratch/root
mount -t overlay -o "lowerdir=/,upperdir=$scratch/upper,workdir=$scratch/work" overlay "$root"
mount -t proc proc "$root/proc"
mount -t tmpfs tmpfs "$root/run"
mount --rbind /dev "$root/dev"
ip link set lo up
inside() { chroot "$root" env -i PATH=/usr/sbin:/usr/bin:/sbin:/bin "$@"; }
inside dpkg --version
[ $# = 2 ] || exit 0

unit=/usr/lib/systemd/system/quoin.service
setting() { sed -n "s/^$1=//p" "$root$unit"; }
# Starts the server as the unit describes, and waits until it has run the given command of quoinctl.
serve_and() {
  # shellcheck disable=SC2046
  chroot --userspec="$(setting User):$(setting Group)" "$root" \
    env -i -C "$(setting WorkingDirectory)" PATH=/usr/bin:/bin $(grep -v '^#' "$root$(setting EnvironmentFile)") "$(setting ExecStart)" &
  until inside quoinctl "$@"; do
    kill -0 $!
    sleep 0.2
  done >"$scratch/output"
  kill $!
  wait $! || [ $? = 143 ]
}

cp "$2" "$root/run/quoin.deb"
inside dpkg --install /run/quoin.deb
[ "$(inside stat -c '%U %a' /var/lib/quoin)" = 'quoin 700' ]
inside systemd-analyze verify "$unit" &>"$scratch/output"
if grep "^$unit" "$scratch/output"; then exit 1; fi
inside systemd-analyze security --offline=true --threshold=20 "$unit" | tail -1
serve_and put key kept

echo ETCD_ROOT_PASSWORD=secret >>"$root/etc/default/quoin"
inside dpkg --install /run/quoin.deb
serve_and --user=root:secret user get root
grep -q 'Roles: root' "$scratch/output"

inside dpkg --purge quoin
for path in usr/bin/quoin usr/lib/quoin etc/default/quoin; do [ ! -e "$root/$path" ]; done
inside dpkg --install /run/quoin.deb
serve_and --user=root:secret get key
grep -q kept "$scratch/output"
