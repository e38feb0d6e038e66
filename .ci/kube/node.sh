# shellcheck shell=bash disable=SC2154
# A node is a kubelet with its own containerd, and its own bridge for pods. Each function takes the
# node's number.

containerd_config() {
	local dir=$state/node$1 cri='plugins."io.containerd.grpc.v1.cri"'
	cat <<-TOML
		version = 2
		root = "$dir/containerd/root"
		state = "$dir/containerd/state"
		disabled_plugins = [$(printf '"io.containerd.snapshotter.v1.%s",' btrfs zfs devmapper aufs)]
		[grpc]
		address = "$dir/containerd.sock"
		[$cri]
		sandbox_image = "$pause_image"
		disable_hugetlb_controller = true
		tolerate_missing_hugetlb_controller = true
		restrict_oom_score_adj = true
		netns_mounts_under_state_dir = true
		[$cri.cni]
		bin_dir = "/usr/lib/cni"
		conf_dir = "$dir/cni"
		[$cri.containerd]
		snapshotter = "overlayfs"
		[$cri.containerd.runtimes.runc]
		runtime_type = "io.containerd.runc.v2"
		[$cri.containerd.runtimes.runc.options]
		SystemdCgroup = false
	TOML
}

network_config() {
	cat <<-JSON
		{"cniVersion": "0.4.0", "name": "pods", "plugins": [
		  {"type": "bridge", "bridge": "cni$1", "isGateway": true, "hairpinMode": true, "ipam": {
		    "type": "host-local",
		    "dataDir": "$state/node$1/addresses",
		    "ranges": [[{"subnet": "$pod_net.$(($1 - 1)).0/24"}]],
		    "routes": [{"dst": "0.0.0.0/0"}]}},
		  {"type": "portmap", "capabilities": {"portMappings": true}}]}
	JSON
}

kubelet_config() {
	local dir=$state/node$1 owns_cgroups=false
	# A second owner of the pods' cgroups would remove those of the first.
	[ "$1" != 1 ] || owns_cgroups=true
	cat <<-YAML
		apiVersion: kubelet.config.k8s.io/v1beta1
		kind: KubeletConfiguration
		address: $node_net.$1
		healthzPort: 0
		authentication: {x509: {clientCAFile: $pki/ca.crt}}
		tlsCertFile: $pki/kubelet$1.crt
		tlsPrivateKeyFile: $pki/kubelet$1.key
		containerRuntimeEndpoint: unix://$dir/containerd.sock
		imageServiceEndpoint: unix://$dir/containerd.sock
		cgroupDriver: cgroupfs
		failCgroupV1: false
		failSwapOn: false
		cgroupsPerQOS: $owns_cgroups
		enforceNodeAllocatable: []
		clusterDNS: [$node_net.1]
		clusterDomain: cluster.local
		resolvConf: $dir/resolv.conf
		evictionHard:
		  memory.available: 100Mi
		  nodefs.available: 1%
		  nodefs.inodesFree: 1%
		  imagefs.available: 1%
		imageGCHighThresholdPercent: 100
		imageGCLowThresholdPercent: 99
		localStorageCapacityIsolation: true
		volumePluginDir: $dir/kubelet/plugins-exec
		podLogsDir: $dir/pods
	YAML
}

start_node() {
	local dir=$state/node$1
	mkdir -p "$dir/cni"
	containerd_config "$1" >"$dir/containerd.toml"
	network_config "$1" >"$dir/cni/pods.conflist"
	kubelet_config "$1" >"$dir/kubelet.yaml"
	echo "nameserver 127.0.0.1" >"$dir/resolv.conf"

	start "containerd$1" containerd --config "$dir/containerd.toml"
	await "containerd$1" containers "$1" version
	containers "$1" images import "$state/pause.tar" >/dev/null
	start "kubelet$1" kubelet --config="$dir/kubelet.yaml" --kubeconfig="$state/users/kubelet$1" \
		--root-dir="$dir/kubelet" --hostname-override="node$1" --node-ip="$node_net.$1" --v=2
}

# stop_containers removes the node's containers, which would outlive containerd, and then ends it.
stop_containers() {
	local id
	if [ -S "$state/node$1/containerd.sock" ]; then
		for id in $(containers "$1" containers list --quiet); do
			containers "$1" tasks delete --force "$id"
			containers "$1" containers delete "$id"
			rm -f /var/lib/cni/results/*-"$id"-*
		done &>/dev/null
	fi
	end "containerd$1"
}
