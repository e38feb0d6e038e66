# shellcheck shell=bash disable=SC2034
# The places and addresses of the disposable cluster, for the scripts that make it or use it.

home=${SIMNODE_KUBE_DIR:-${TMPDIR:-/var/tmp}/simnode-kube}
tools=$home/tools # is kept from one cluster to the next
state=$home/state # is removed with the cluster
pki=$state/pki
# The tests in k8s/e2e look for kubelet1.pid and kubelet2.pid beside this directory.
volumes=$state/volumes

namespace=simnode-kube
nodes=(1 2)
# Node N has the address $node_net.N. The first node also serves the API and DNS.
node_net=10.99.0
pod_net=10.88
service_net=10.96

export PATH=$tools/bin:$PATH
export KUBECONFIG=$state/users/admin
export KUBECACHEDIR=$state/cache

# inside starts a command in the cluster's network. "ip netns exec" would hide /sys/fs/cgroup.
inside=(nsenter "--net=/run/netns/$namespace")

kubectl() { "${inside[@]}" kubectl --kubeconfig "$KUBECONFIG" "$@"; }

# containers runs ctr, with the further arguments, on the node with the number $1.
containers() { ctr --address "$state/node$1/containerd.sock" --namespace k8s.io "${@:2}"; }
