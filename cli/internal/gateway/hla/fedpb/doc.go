// Package fedpb holds the messages of the HLA 4 Federate Protocol and their encoding. It is
// compatible with the standard on the wire, with far fewer types; see fedpro.proto.
//
// Reprinted with permission from IEEE 1516.1(TM)-2025.
package fedpb

// The generated code, made with protoc 3.21.12 and the plugin at the version of go.mod. The path
// keeps the file's registered name apart from those of other packages in a user's program.
//
//go:generate protoc -I ../../../../.. --go_out=../../../../.. --go_opt=module=github.com/simnode/simnode cli/internal/gateway/hla/fedpb/fedpro.proto
