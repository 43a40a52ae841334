#!/usr/bin/env bash
# Usage: in-cluster.sh COMMAND…
# Starts a temporary Kubernetes cluster, runs the command, and stops the cluster. The command gets kubectl and an
# administrator's KUBECONFIG. The cluster has the nodes n1 and n2 in the zones eu-1a and eu-1b. It supports IPv4 and IPv6, but
# has no DNS. The command can reach only the cluster's pods and services, so run Maven with -o.
#
# The only image, rollcall.local/host:1, contains links to the host's files, such as the JDK. To use the links, a container
# must mount the host directory /run/rollcall-cluster/host at /host.
#
# The script requires root on Linux, for example in a container with --privileged. It installs Kubernetes 1.34 from conda-forge
# with micromamba, unless this variable is set:
#   ROLLCALL_KUBERNETES_DIR   a directory with an unpacked release, kubernetes-server-linux-….tar.gz
# All other tools come from Debian packages. The downloads take 700 MB in ~/.cache/rollcall.
#
# The script was tested on Debian 12 with cgroup v1. With cgroup v2, only the functions lend and sweep were tested.
set -euo pipefail

root=$(cd "$(dirname "$0")/../.." && pwd)
kubernetes=$(realpath -m "${ROLLCALL_KUBERNETES_DIR:-$HOME/.cache/rollcall/kubernetes-1.34}")
debian=$HOME/.cache/rollcall/containerd-1.6

fail() {
  echo "in-cluster.sh: $1" >&2
  exit 1
}

fetch() {
  if [ -z "${ROLLCALL_KUBERNETES_DIR:-}" ] && [ ! -e "$kubernetes/complete" ]; then
    command -v micromamba >/dev/null || fail "micromamba: not found. Next: install it, or set ROLLCALL_KUBERNETES_DIR"
    micromamba create -q -y -p "$kubernetes" -c conda-forge kubernetes-{server,node,client}=1.34 >&2
    touch "$kubernetes/complete"
  fi
  local libraries="libjansson4 libmnl0 libnftables1 libnftnl11 libseccomp2"
  "$root/.ci/unpack-debian" "containerd runc containernetworking-plugins busybox-static nftables $libraries" bookworm "$debian" \
    busybox nft host-local loopback ptp runc ctr containerd-shim-runc-v2 containerd
  # Use trixie's etcd, because idle watches get no bookmarks with bookworm's etcd 3.4.
  "$root/.ci/unpack-debian" etcd-server trixie "$debian" etcd
}

# Removes the cgroups of a stopped cluster. The kernel releases all other resources automatically.
sweep() {
  local left
  for _ in {1..300}; do
    left=$(find /sys/fs/cgroup{,/*}/"$group" -depth -type d 2>/dev/null) || true
    [ -n "$left" ] || break
    # shellcheck disable=SC2086 # one path per line
    rmdir $left 2>/dev/null || sleep 0.1
  done
  cd /sys/fs/cgroup
  if [ -d rollcall-others ]; then # Undoes lend. If another cluster is running, this fails and that cluster cleans up later.
    sed 's/[a-z]\+/-&/g' cgroup.subtree_control >cgroup.subtree_control || return 0
    move rollcall-others .
    rmdir rollcall-others
  fi 2>/dev/null
}

# Moves all processes from cgroup $1 to cgroup $2.
move() {
  local process
  for process in $(cat "$1/cgroup.procs"); do
    echo "$process" >"$2/cgroup.procs" || true # The process may have exited.
  done 2>/dev/null
}

# Enables the controllers of a v2 cgroup for its children. If the cgroup contains processes, they are moved to a child first.
lend() {
  local all
  all=$(sed 's/[a-z]\+/+&/g' "$1/cgroup.controllers")
  echo "$all" >"$1/cgroup.subtree_control" 2>/dev/null || {
    mkdir -p "$1/rollcall-others"
    move "$1" "$1/rollcall-others"
    echo "$all" >"$1/cgroup.subtree_control"
  }
}

# Creates a cgroup for the pods of each node.
allot() (
  cd /sys/fs/cgroup
  if [ -e cgroup.controllers ]; then
    mkdir -p "$group"/n{1,2}
    lend .
    lend "$group"
  else
    for own in "$group" "$group"/n{1,2}; do
      for controller in */; do mkdir -p "$controller$own"; done
      for file in cpus mems; do cat "cpuset/cpuset.$file" >"cpuset/$own/cpuset.$file"; done
      echo 8192 >"cpu/$own/cpu.shares" # By default, all pods together get the CPU share of one process.
    done
  fi
)

# Isolates the host from the cluster's writes to fixed paths and to kernel settings.
seclude() {
  mount -t tmpfs run /run
  mkdir -p "$run/host" /run/netns
  mount --rbind / "$run/host"
  for folder in /var/lib /var/log; do mount -t tmpfs own "$folder"; done
  cd "$run"
  while read -r setting value; do
    echo "$value" >"${setting//\//.}"
    mount --bind "${setting//\//.}" "/proc/sys/$setting"
  done <<<"vm/overcommit_memory 1
vm/panic_on_oom 0
kernel/panic 10
kernel/panic_on_oops 1
kernel/keys/root_maxkeys 1000000
kernel/keys/root_maxbytes 25000000"
}

connect() {
  ip link set lo up
  ip link add node type veth peer name other
  ip link set other up
  ip link set node up
  for n in 1 2; do
    ip addr add "10.99.0.$n/24" dev node
    ip addr add "fd00:99::$n/64" dev node nodad
  done
  ip route add default dev node
  ip -6 route add default dev node
  echo 1 >/proc/sys/net/ipv4/ip_forward
  echo 1 >/proc/sys/net/ipv6/conf/all/forwarding
}

# Runs the API server. A test can kill the process in api.pid, and the server restarts after 20 seconds.
serve() {
  while :; do
    kube-apiserver --etcd-servers=http://127.0.0.1:2379 --advertise-address=10.99.0.1 --cert-dir=api --token-auth-file=tokens \
      --service-cluster-ip-range=10.96.0.0/16,fd00:96::/112 --authorization-mode=RBAC --allow-privileged \
      --service-account-issuer=https://kubernetes.default.svc --service-account-{signing-,}key-file=accounts.key >>api.log 2>&1 &
    echo $! >api.pid
    wait $! || sleep 20
  done
}

control() {
  openssl genrsa -out accounts.key 2048 2>/dev/null
  echo administrator,administrator,1,system:masters >tokens
  etcd --data-dir=etcd --unsafe-no-fsync --experimental-watch-progress-notify-interval=5s >etcd.log 2>&1 &
  serve 2>/dev/null &
  cat >administrator.yaml <<YAML
apiVersion: v1
kind: Config
current-context: own
contexts: [{name: own, context: {cluster: own, user: administrator, namespace: shop}}]
clusters: [{name: own, cluster: {server: "https://10.99.0.1:6443", certificate-authority: api/apiserver.crt}}]
users: [{name: administrator, user: {token: administrator}}]
YAML
  export KUBECONFIG=$run/administrator.yaml
  await kubectl get --raw=/readyz
  kube-controller-manager --kubeconfig="$KUBECONFIG" --cert-dir=controllers --leader-elect=false --allocate-node-cidrs=false \
    --use-service-account-credentials --service-account-private-key-file=accounts.key --root-ca-file=api/apiserver.crt \
    --flex-volume-plugin-dir="$run/volumes" >controllers.log 2>&1 &
  kube-scheduler --kubeconfig="$KUBECONFIG" --cert-dir=scheduler --leader-elect=false >scheduler.log 2>&1 &
  printf '%s\n' 'apiVersion: kubeproxy.config.k8s.io/v1alpha1' 'kind: KubeProxyConfiguration' 'mode: nftables' \
    "clientConnection: {kubeconfig: $KUBECONFIG}" 'hostnameOverride: n1' 'conntrack: {maxPerCore: 0, min: 0}' >proxy.yaml
  LD_LIBRARY_PATH=$debian kube-proxy --config=proxy.yaml >proxy.log 2>&1 &
}

# Builds an image with links to the host's files, and with a pause program that holds a pod's namespaces.
image() {
  mkdir -p image/{dev,etc,host,proc,run,sys,var} layers
  cp "$debian/busybox" image/
  for file in /* /etc/java* /etc/ssl; do
    [ -e "image$file" ] || ln -s "/host$file" "image$file"
  done
  tar -C image -cf layers/layer.tar .
  local sum
  sum=$(sha256sum <layers/layer.tar)
  cat >layers/config.json <<JSON
{"architecture": "$(dpkg --print-architecture)", "os": "linux", "config": {"Entrypoint": ["/busybox", "sleep", "2147483647"]},
 "rootfs": {"type": "layers", "diff_ids": ["sha256:${sum%% *}"]}}
JSON
  echo '[{"Config": "config.json", "RepoTags": ["rollcall.local/host:1"], "Layers": ["layer.tar"]}]' >layers/manifest.json
  tar -C layers -cf image.tar .
}

# Starts node $1.
node() {
  local own=$run/n$1 zones=(- eu-1a eu-1b)
  mkdir -p "$own/cni"
  cat >"$own/cni/pods.conflist" <<JSON
{"cniVersion": "1.0.0", "name": "pods", "plugins": [{"type": "ptp", "ipam": {"type": "host-local", "dataDir": "$own/addresses",
 "routes": [{"dst": "0.0.0.0/0"}, {"dst": "::/0"}],
 "ranges": [[{"subnet": "10.88.$1.0/24"}], [{"subnet": "fd00:88:$1::/64"}]]}}]}
JSON
  cat >"$own/containerd.toml" <<TOML
version = 2
root = "$own/containerd"
state = "$own/state"
disabled_plugins = ["io.containerd.internal.v1.opt"]
[grpc]
address = "$own/containerd.sock"
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "rollcall.local/host:1"
disable_apparmor = true
restrict_oom_score_adj = true
[plugins."io.containerd.grpc.v1.cri".cni]
bin_dir = "$debian"
conf_dir = "$own/cni"
TOML
  cat >"$own/kubelet.yaml" <<YAML
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
authentication: {anonymous: {enabled: true}, webhook: {enabled: false}}
authorization: {mode: AlwaysAllow}
address: 10.99.0.$1
healthzPort: 0
cgroupDriver: cgroupfs
cgroupRoot: /$group/n$1
enforceNodeAllocatable: []
failCgroupV1: false
failSwapOn: false
protectKernelDefaults: true
makeIPTablesUtilChains: false
containerRuntimeEndpoint: unix://$own/containerd.sock
podLogsDir: $own/logs
volumePluginDir: $own/volumes
resolvConf: ""
nodeStatusUpdateFrequency: 5s
imageGCHighThresholdPercent: 100
evictionHard: {memory.available: 50Mi}
YAML
  LD_LIBRARY_PATH=$debian containerd -c "$own/containerd.toml" >"containerd$1.log" 2>&1 &
  await ctr -a "$own/containerd.sock" -n k8s.io images import image.tar
  kubelet --config="$own/kubelet.yaml" --kubeconfig="$KUBECONFIG" --root-dir="$own/kubelet" --cert-dir="$own" \
    --hostname-override="n$1" --node-ip="10.99.0.$1,fd00:99::$1" \
    --node-labels="topology.kubernetes.io/zone=${zones[$1]}" >"kubelet$1.log" 2>&1 &
  echo $! >"kubelet$1.pid"
}

# Waits until a command succeeds.
await() {
  for _ in {1..600}; do
    "$@" >/dev/null 2>&1 && return
    sleep 0.5
  done
  tail -n 5 ./*.log >&2
  fail "the cluster failed to start: $* did not succeed within five minutes. Next: check the logs above"
}

if [ "${1:-}" != --inside ]; then
  [ $# -gt 0 ] || fail "no command (expected: in-cluster.sh COMMAND…)"
  [ "$(id -u)" = 0 ] || fail "must run as root to create namespaces, mounts and cgroups"
  fetch
  group=rollcall-$$
  # The cleanup process waits on a pipe that closes when this process exits, even if it is killed.
  exec {alive}> >(setsid bash -c "$(declare -f sweep move); cat; group=$group; sweep")
  sweeper=$!
  allot
  setpriv --pdeathsig KILL unshare --net --mount --pid --fork --kill-child --mount-proc "$0" --inside "$group" "$@" <&0 {alive}>&- &
  cluster=$!
  trap 'kill -KILL $cluster' HUP INT TERM
  code=0
  wait $cluster || code=$?
  trap '' HUP INT TERM
  exec {alive}>&-
  wait $sweeper
  exit $code
fi

group=$2
shift 2
before=$PWD run=/run/rollcall-cluster # The tests use the same path.
bin=$(dirname "$(find -L "$kubernetes" -name kubelet -print -quit)")
export PATH=$bin:$debian:$PATH
for program in kube-{apiserver,controller-manager,scheduler,proxy} kubelet kubectl; do
  [ -x "$bin/$program" ] || fail "$kubernetes: $program not found"
done
seclude
connect
control
image
node 1
node 2
await kubectl wait --for=condition=Ready node/n1 node/n2
kubectl create namespace shop >/dev/null
await kubectl get serviceaccount default
cd "$before"
code=0
"$@" || code=$?
# On failure, copy the logs to the directory from which the nightly workflow collects reports.
[ $code = 0 ] || cp "$run"/*.log "$root/registries/kubernetes/target/surefire-reports/" 2>/dev/null || true
exit $code # This is PID 1 of the cluster, so exiting stops all other processes.
