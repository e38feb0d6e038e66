module lines

go 1.27
