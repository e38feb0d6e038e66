//go:build !purego

#include "go_asm.h"
#include "textflag.h"

// func setBoundsAVX2(entries []entry, goal []int32, b *bearings, over *graph)
TEXT ·setBoundsAVX2(SB), NOSPLIT, $0-64
	MOVQ entries_base+0(FP), DI
	MOVQ entries_len+8(FP), CX
	MOVQ goal_base+24(FP), DX
	MOVQ goal_len+32(FP), R10
	SHLQ $2, R10                  // the bytes of a bearing
	MOVQ b+48(FP), AX
	MOVQ bearings_costs(AX), SI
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
	IMULQ      R10, AX
	ADDQ       SI, AX

	VPXOR Y0, Y0, Y0
	XORQ  BX, BX

compare:
	VMOVDQU (DX)(BX*1), Y1
	VPSUBD  (AX)(BX*1), Y1, Y1
	VPMAXSD Y1, Y0, Y0
	ADDQ    $(4*const_costsAtOnce), BX
	CMPQ    BX, R10
	JLT     compare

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
