// Package stored is part of the engine, and is not meant for use outside simnode.
// Its API may change in any release.
//
// It holds what all of simnode's stored data has in common: checksummed JSON ([Seal],
// [Unseal]), atomic and durable writes ([WriteFile]), and format versions with their migrations
// ([Format]).
package stored
