# shellcheck shell=bash disable=SC2154
# The processes that serve all nodes.

start_control_plane() {
	local etcd=http://127.0.0.1:2379 peers=http://127.0.0.1:2380
	local pods=$pod_net.0.0/16 services=$service_net.0.0/16

	start etcd etcd --name only --data-dir "$state/etcd" --{listen,advertise}-client-urls="$etcd" \
		--{listen,initial-advertise}-peer-urls="$peers" --initial-cluster "only=$peers"
	start apiserver kube-apiserver --etcd-servers="$etcd" \
		--bind-address=0.0.0.0 --secure-port=6443 --advertise-address="$node_net.1" \
		--tls-cert-file="$pki/apiserver.crt" --tls-private-key-file="$pki/apiserver.key" \
		--client-ca-file="$pki/ca.crt" --kubelet-certificate-authority="$pki/ca.crt" \
		--kubelet-client-certificate="$pki/admin.crt" --kubelet-client-key="$pki/admin.key" \
		--kubelet-preferred-address-types=InternalIP \
		--service-account-issuer=https://kubernetes.default.svc \
		--service-account-{key,signing-key}-file="$pki/accounts.key" \
		--service-cluster-ip-range="$services" --authorization-mode=Node,RBAC \
		--enable-admission-plugins=NodeRestriction --allow-privileged=false
	await apiserver kubectl get --raw /readyz

	start controllers kube-controller-manager --bind-address=127.0.0.1 --leader-elect=false \
		--{,authentication-,authorization-}kubeconfig="$state/users/controllers" \
		--use-service-account-credentials=true --root-ca-file="$pki/ca.crt" \
		--service-account-private-key-file="$pki/accounts.key" \
		--cluster-cidr="$pods" --service-cluster-ip-range="$services"
	start scheduler kube-scheduler --bind-address=127.0.0.1 --leader-elect=false \
		--{,authentication-,authorization-}kubeconfig="$state/users/scheduler"
	# One proxy is enough, because the nodes share a network namespace.
	start proxy kube-proxy --kubeconfig="$state/users/proxy" --hostname-override=node1 \
		--cluster-cidr="$pods" --masquerade-all --conntrack-max-per-core=0 \
		--{healthz,metrics}-bind-address=127.0.0.1
}

start_dns() {
	kubectl create clusterrole coredns --verb=list,watch \
		--resource=endpoints,services,pods,namespaces,endpointslices.discovery.k8s.io >/dev/null
	kubectl create clusterrolebinding coredns --clusterrole=coredns --user=coredns >/dev/null
	cat >"$state/Corefile" <<-CONFIG
		cluster.local in-addr.arpa {
		  bind $node_net.1
		  errors
		  kubernetes cluster.local in-addr.arpa {
		    kubeconfig $state/users/dns
		    ttl 1
		  }
		  cache 1
		}
		# No name outside the cluster exists.
		. {
		  bind $node_net.1
		  template ANY ANY {
		    rcode NXDOMAIN
		  }
		}
	CONFIG
	start dns coredns -conf "$state/Corefile"
}
