package streets

// Correction is the entry in a model's Corrections without which a run has Options.Earlier. Stored
// bundles hold the text, so it must not change.
const Correction = "road networks and their trips"
