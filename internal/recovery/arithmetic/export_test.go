package arithmetic

var IsBuiltIn = isBuiltIn
