package replicate

// PackHeader lets tests pack an image that no run directory holds.
const PackHeader = packHeader
