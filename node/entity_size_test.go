package node

import (
	"testing"
	"unsafe"
)

func TestEntityFillsOneCacheLine(t *testing.T) {
	if size := unsafe.Sizeof(entity{}); size != 64 {
		t.Errorf("an entity takes %d bytes", size)
	}
}
