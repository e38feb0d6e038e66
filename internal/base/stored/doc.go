// Package stored holds what all of simnode's stored data has in common: checksummed JSON ([Seal],
// [Unseal]), atomic and durable writes ([WriteFile]), and format versions with their migrations
// ([Format]).
package stored
