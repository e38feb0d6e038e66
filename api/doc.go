// Package api calls a cluster. [NewClient] returns a [Client], with which session.Submit starts a
// job. [Client.Status] gives each job's [JobStatus], and a failed call returns an [Error]. Package
// simnodev1 has the generated messages of simnode.proto.
//
// # For simnode itself
//
// The other names are the server, and may change. One port serves gRPC, gRPC-web and JSON over HTTP.
// The server and the client guarantee:
//
//   - One function gives every RPC and path its required role: Public, Read, Operate or Admin.
//     Anything without a role is not served.
//   - In a cluster that protects its jobs, one function decides whether a caller may change a job.
//   - A request is authenticated before its body is read, by a bearer token or a verified client
//     certificate, also on loopback. Tokens are compared in constant time and never logged.
//   - A Client without credentials sends the user's token, but only to a server on loopback that
//     has proved that it knows that token. A printed address has a token of a Link instead.
//   - Resources are bounded: connections, the time to send headers and bodies, the size of a
//     request before and after decompression, concurrent submissions, and the time that a slow
//     reader may take.
//   - No name from the network is used as a path. A job is looked up by an ID that the cluster has
//     assigned, and a file in the job's own list.
//   - An Error reaches the client as a code and a sentence that says what to do. Any other error is
//     logged, and reported as an internal error without its text.
//
// Besides the RPCs, the server answers GET on /healthz (the process is alive), /readyz
// (Backend.Ready), /metrics (Prometheus) and /jobs/JOB/files/NAME (a file of a job that has ended).
package api

// The generated code, made with protoc 3.21.12 and the plugins at the versions of go.mod:
//
//go:generate protoc -I . --go_out=.. --go_opt=module=github.com/simnode/simnode --connect-go_out=.. --connect-go_opt=module=github.com/simnode/simnode,package_suffix=connect simnode.proto
