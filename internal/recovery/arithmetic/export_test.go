package arithmetic

var IsBuiltIn = IsBuiltIn
