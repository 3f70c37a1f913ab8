#!/bin/bash
# Builds the tutorial's machines inside new network, mount and PID namespaces: the hosts 10.0.0.1 to 10.0.0.4, and the admin
# machine 10.0.0.10, which is this process. Their writes to the system's folders stay in memory, and they reach no other
# network. Everything ends when standard input is closed.
#
# Arguments: an empty folder, the checkout, Node.js.
set -eu
state=$1 checkout=$2 node=$3
mount -t tmpfs tmpfs "$state"
mkdir "$state/checkout" "$state/node" "$state/bin"
# The user quoin must be able to run both, wherever they are.
mount --rbind "$checkout" "$state/checkout"
mount --rbind "$(dirname "$node")/.." "$state/node"
ln -s "$state/node/bin/node" "$state/bin/node"
for name in apt-get dpkg npm scp ssh sudo systemctl; do ln -s ../checkout/tests/release/deploy/tutorial-stand-in.sh "$state/bin/$name"; done

own_files() {
  for folder in etc usr var; do
    mkdir -p "$state/$1/"{upper,scratch}"/$folder"
    mount -t overlay overlay -o "lowerdir=/$folder,upperdir=$state/$1/upper/$folder,workdir=$state/$1/scratch/$folder" "/$folder"
  done
  mount -t tmpfs tmpfs /run
  mkdir "$state/$1/home"
  ip link set lo up
}
export -f own_files
export state

ip link add name lan type bridge
ip address add 10.0.0.10/24 dev lan
ip link set lan up
names=(- a b c d)
for n in 1 2 3 4; do
  read -r pid < <(unshare --net --mount --uts bash -ec "own_files 10.0.0.$n; hostname ${names[n]}; echo \$\$; exec sleep infinity")
  echo "$pid" > "$state/10.0.0.$n/pid"
  ip link add name "host$n" type veth peer name eth0 netns "$pid"
  ip link set "host$n" master lan up
  nsenter --target "$pid" --net sh -ec "ip address add 10.0.0.$n/24 dev eth0; ip link set eth0 up"
done
own_files admin

# The part of the checkout that the tutorial uses, so that its build leaves nothing in the real one.
mkdir "$state/admin/home/quoin"
ln -s "$state/checkout/deploy" "$state/admin/home/quoin/deploy"
"$node" "$checkout/tests/release/deploy/tutorial-bucket.ts" &
read -r _ || true
