package platform

import "github.com/simnode/simnode/geo"

// Heights is the geo.Heights that World.ReadHeights returns.
type Heights struct{ geo.Heights }
