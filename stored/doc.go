// Package stored holds what all of simnode's stored data has in common: checksummed JSON ([Seal],
// [Unseal]), atomic and durable writes ([WriteFile]), and format versions with their migrations
// ([Format]).
//
// This package is part of the engine. Its API is kept compatible, but is not recommended for use
// outside simnode.
package stored
