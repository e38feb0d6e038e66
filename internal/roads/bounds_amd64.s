//go:build !purego

#include "go_asm.h"
#include "textflag.h"

// EIGHT raises Y0 to the differences between eight numbers of the goal (DX) and a bearing (AX).
#define EIGHT(offset) \
	VMOVDQU offset(DX), Y1     \
	VPSUBD  offset(AX), Y1, Y1 \
	VPMAXSD Y1, Y0, Y0

// func setBoundsAVX2(entries []entry, goal *bearing, bearings []bearing, over *graph)
TEXT ·setBoundsAVX2(SB), NOSPLIT, $0-64
	MOVQ entries_base+0(FP), DI
	MOVQ entries_len+8(FP), CX
	MOVQ goal+24(FP), DX
	MOVQ bearings_base+32(FP), SI
	MOVQ over+56(FP), AX
	MOVQ graph_first(AX), R8
	MOVQ graph_arcs(AX), R9
	JMP  test

next:
	MOVL       entry_state(DI), AX
	MOVL       (R8)(AX*4), BX
	IMULQ      $arc__size, BX
	PREFETCHT0 (R9)(BX*1)
	PREFETCHT0 63(R9)(BX*1)
	IMULQ      $(8*const_landmarks), AX
	ADDQ       SI, AX

	VPXOR Y0, Y0, Y0
	EIGHT(0)
	EIGHT(32)
	EIGHT(64)
	EIGHT(96)

	// Take the largest of the eight lanes.
	VEXTRACTI128 $1, Y0, X1
	VPMAXSD      X1, X0, X0
	VPSHUFD      $0x4e, X0, X1
	VPMAXSD      X1, X0, X0
	VPSHUFD      $0xb1, X0, X1
	VPMAXSD      X1, X0, X0
	VMOVD        X0, AX
	MOVQ         AX, entry_key(DI)
	ADDQ         $entry__size, DI

test:
	DECQ CX
	JGE  next
	VZEROUPPER
	RET
