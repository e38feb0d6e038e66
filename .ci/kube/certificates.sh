# shellcheck shell=bash disable=SC2154
# The cluster's certificate authority, and a kubeconfig for each of its users.

make_key() { openssl ecparam -name prime256v1 -genkey -noout -out "$pki/$1.key"; }

# sign makes the key and certificate $1 for the subject $2. A server lists its names in $3.
sign() {
	make_key "$1"
	openssl req -x509 -new -key "$pki/$1.key" -subj "$2" -days 365 -out "$pki/$1.crt" \
		-CA "$pki/ca.crt" -CAkey "$pki/ca.key" -addext basicConstraints=CA:FALSE \
		-addext extendedKeyUsage=serverAuth,clientAuth ${3:+-addext "subjectAltName=$3"}
}

# make_user writes the kubeconfig $1 for the subject $2. A user that also serves has names in $3.
make_user() {
	sign "$@"
	cat >"$state/users/$1" <<-YAML
		apiVersion: v1
		kind: Config
		clusters:
		- name: test
		  cluster: {server: "https://127.0.0.1:6443", certificate-authority: $pki/ca.crt}
		users: [{name: $1, user: {client-certificate: $pki/$1.crt, client-key: $pki/$1.key}}]
		contexts: [{name: test, context: {cluster: test, user: $1}}]
		current-context: test
	YAML
}

make_certificates() {
	mkdir -p "$pki" "$state/users"
	make_key ca
	openssl req -x509 -new -key "$pki/ca.key" -subj /CN=simnode-kube -days 365 -out "$pki/ca.crt"
	make_key accounts

	local names=DNS:localhost,IP:127.0.0.1,IP:$node_net.1,IP:$service_net.0.1
	names+=$(printf ',DNS:%s' kubernetes{,.default{,.svc{,.cluster.local}}})
	sign apiserver /CN=kube-apiserver "$names"

	make_user admin /O=system:masters/CN=admin
	make_user controllers /CN=system:kube-controller-manager
	make_user scheduler /CN=system:kube-scheduler
	make_user proxy /CN=system:kube-proxy
	make_user dns /CN=coredns
	for node in "${nodes[@]}"; do
		make_user "kubelet$node" "/O=system:nodes/CN=system:node:node$node" "IP:$node_net.$node"
	done
}
