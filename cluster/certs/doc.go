// Package certs is part of the engine, and is not meant for use outside simnode.
// Its API may change in any release.
//
// It creates and loads the certificates of a cluster.
//
// [Create] generates a certificate authority (CA) and one certificate for each node. Certificates
// use ECDSA P-256 with SHA-256, and are valid for servers and clients. A node's name is the common
// name and the first DNS name of its certificate, and other nodes verify it. Keys are written with
// mode 0600, and all files are written atomically. No file is overwritten; an existing CA signs
// further nodes.
//
// [Load] provides the TLS configuration for both ends of a connection: TLS 1.3 only, with both
// sides verified against the CA. Changed files take effect for new connections within a second,
// without a restart; see [Files.Config]. If the changed files are invalid, the last valid ones stay
// in use.
package certs
