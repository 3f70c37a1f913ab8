#!/bin/bash
# The programs that the tutorial's test replaces, chosen by the name under which this file is called. The real package and the
# real unit have their own test in debian-package.sh.
set -eu
state=$(dirname "$(dirname "$0")")
checkout=$state/checkout

# Like systemd, it gives the service only the variables of its unit, and runs it as the unit's user.
start_quoin() {
  setting() { sed -n "s/^$1=//p" "$checkout/deploy/debian/quoin.service"; }
  mapfile -t variables < <(grep '^[A-Z]' "$(setting EnvironmentFile)")
  cd "$(setting WorkingDirectory)"
  umask "$(setting UMask)"
  env -i PATH="$PATH" "${variables[@]}" setpriv --reuid "$(setting User)" --regid "$(setting Group)" --clear-groups \
    $(setting ExecStart) < /dev/null &> "$HOME/quoin.log" &
  echo $! > /run/quoin.pid
}

is_running() { [ -e /run/quoin.pid ] && kill -0 "$(cat /run/quoin.pid)" 2> /dev/null; }

stop_quoin() {
  ! is_running || kill "$(cat /run/quoin.pid)"
  while is_running; do sleep 0.1; done
}

case "$(basename "$0") $*" in
  'sudo '*) exec "$@" ;;
  'ssh '*) exec nsenter --target "$(cat "$state/$1/pid")" --net --mount --uts env -i -C "$state/$1/home" HOME="$state/$1/home" PATH="$PATH" sh -c "${*:2}" ;;
  'scp '*:) host=${!#} && exec cp "${@:1:$#-1}" "$state/${host%:}/home" ;;
  'dpkg --print-architecture') echo amd64 ;;
  'npm run release -- deb --arch amd64') mkdir -p dist/release && echo package > dist/release/quoin_0.0.0_amd64.deb ;;
  'apt-get install --yes ./'*)
    grep -q package "$3"
    ln -sf "$checkout"/bin/{quoin,quoinctl,quoinutl} /usr/bin
    cp "$checkout/deploy/debian/quoin.env" /etc/default/quoin
    sh "$checkout/deploy/debian/postinst" configure
    ;;
  'apt-get install --yes --reinstall ./'*) stop_quoin; start_quoin ;;
  'apt-get install '*' prometheus') mkdir -p /etc/prometheus ;;
  'apt-get update' | 'apt-get install '* | 'systemctl enable quoin') ;;
  'systemctl start --no-block quoin') is_running || start_quoin ;;
  'systemctl start quoin')
    : > "$HOME/quoin.log"
    start_quoin
    until grep -q 'ready to serve client requests' "$HOME/quoin.log"; do kill -0 $! && sleep 0.1 || exit; done
    ;;
  'systemctl stop quoin') stop_quoin ;;
  'systemctl restart prometheus')
    prometheus --config.file=/etc/prometheus/prometheus.yml --storage.tsdb.path="$HOME/tsdb" < /dev/null &> "$HOME/prometheus.log" &
    ;;
  *) echo "no stand-in for: $(basename "$0") $*" >&2 && exit 127 ;;
esac
