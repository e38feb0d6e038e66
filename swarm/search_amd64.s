//go:build !purego

#include "go_asm.h"
#include "textflag.h"

// Both functions keep the index in BX, the bytes of a column in R8, the next row in R9 and the number
// of rows in R10. SI points at the x of the next candidates, and DX counts those left in the row.
// One pass over twelve covers most rows, so the processor predicts the loops.

#define BEGIN \
	MOVQ         ix+0(FP), BX;                \
	VBROADCASTSD (index_centre+0)(BX), Y8;    \
	VBROADCASTSD (index_centre+8)(BX), Y9;    \
	VBROADCASTSD (index_centre+16)(BX), Y10;  \
	VBROADCASTSD index_squaredSight(BX), Y11; \
	MOVQ         index_stride(BX), R8;        \
	SHLQ         $3, R8;                      \
	MOVQ         index_rows(BX), R9;          \
	MOVQ         (index_rows+8)(BX), R10

// ROW sets SI and DX for the row at R9, and leaves its first place in AX.
#define ROW \
	MOVL (R9), CX;                         \
	ADDL index_cell(BX), CX;               \
	ANDL index_mask(BX), CX;               \
	MOVQ index_starts(BX), SI;             \
	MOVL (SI)(CX*4), AX;                   \
	MOVL (4*const_rowCells)(SI)(CX*4), DX; \
	SUBQ AX, DX;                           \
	MOVQ index_columns(BX), SI;            \
	LEAQ (SI)(AX*8), SI

// FLAT and SOLID put the squared distances of four candidates into Y0.
#define FLAT(at) \
	VSUBPD at(SI), Y8, Y0;       \
	VSUBPD at(SI)(R8*1), Y9, Y1; \
	VMULPD Y0, Y0, Y0;           \
	VMULPD Y1, Y1, Y1;           \
	VADDPD Y1, Y0, Y0

#define SOLID(at) \
	FLAT(at);                     \
	VSUBPD at(SI)(R8*2), Y10, Y1; \
	VMULPD Y1, Y1, Y1;            \
	VADDPD Y1, Y0, Y0

// NEXT goes on to the next pass, or else to the next row.
#define NEXT(pass, row) \
	ADDQ $(8*const_overrun), SI; \
	SUBQ $const_overrun, DX;     \
	JG   pass;                   \
	ADDQ $4, R9;                 \
	DECQ R10;                    \
	JNZ  row

// BITS sets a low bit of R13 for each candidate of this pass.
#define BITS \
	MOVQ    $const_overrun, CX; \
	CMPQ    DX, CX;             \
	CMOVQLT DX, CX;             \
	XORL    R13, R13;           \
	BTSL    CX, R13;            \
	DECL    R13

// KEEP appends to the list at DI those of the four agents at at(R11) that are in sight.
#define KEEP(at) \
	VCMPPD    $2, Y11, Y0, Y0;     \ // at most the squared sight
	VMOVMSKPD Y0, AX;              \
	ANDL      R13, AX;             \
	SHRL      $4, R13;             \
	POPCNTL   AX, CX;              \
	SHLL      $4, AX;              \
	VMOVDQU   at(R11), X1;         \
	VPERMILPS (R12)(AX*1), X1, X1; \
	VMOVDQU   X1, (DI);            \
	LEAQ      (DI)(CX*4), DI

// func searchAVX2(ix *index, packings *[16][4]int32) int
TEXT ·searchAVX2(SB), NOSPLIT, $0-24
	BEGIN
	MOVQ packings+8(FP), R12
	MOVQ index_found(BX), DI
	CMPQ index_dims(BX), $3
	JEQ  solidRow

flatRow:
	ROW
	MOVQ index_agents(BX), R11
	LEAQ (R11)(AX*4), R11

flatPass:
	BITS
	FLAT(0)
	KEEP(0)
	FLAT(32)
	KEEP(16)
	FLAT(64)
	KEEP(32)
	ADDQ $(4*const_overrun), R11
	NEXT(flatPass, flatRow)
	JMP  done

solidRow:
	ROW
	MOVQ index_agents(BX), R11
	LEAQ (R11)(AX*4), R11

solidPass:
	BITS
	SOLID(0)
	KEEP(0)
	SOLID(32)
	KEEP(16)
	SOLID(64)
	KEEP(32)
	ADDQ $(4*const_overrun), R11
	NEXT(solidPass, solidRow)

done:
	SUBQ index_found(BX), DI
	SHRQ $2, DI
	MOVQ DI, ret+16(FP)
	VZEROUPPER
	RET

// TAIL sets CX to the element of the tails at R13 that masks the candidates of this pass.
#define TAIL \
	XORL    AX, AX;             \
	MOVQ    $const_overrun, CX; \
	SUBQ    DX, CX;             \
	CMOVQLT AX, CX

// GATHER adds the terms of those of four candidates that are in sight to Y3 and Y4, and counts them
// in Y5. R11 and R12 are the offsets of the terms' columns.
#define GATHER(at) \
	VCMPPD $2, Y11, Y0, Y0;       \ // at most the squared sight
	VANDPD at(R13)(CX*8), Y0, Y0; \
	VANDPD at(SI)(R11*1), Y0, Y1; \
	VANDPD at(SI)(R12*1), Y0, Y2; \
	VPSUBQ Y0, Y5, Y5;            \
	VADDPD Y1, Y3, Y3;            \
	VADDPD Y2, Y4, Y4

// func sumAVX2(ix *index, first, second int, sums *[2]float64, tails *[24]int64) int
TEXT ·sumAVX2(SB), NOSPLIT, $0-48
	BEGIN
	MOVQ  first+8(FP), R11
	IMULQ R8, R11
	MOVQ  second+16(FP), R12
	IMULQ R8, R12
	MOVQ  tails+32(FP), R13
	VPXOR Y3, Y3, Y3
	VPXOR Y4, Y4, Y4
	VPXOR Y5, Y5, Y5
	CMPQ  index_dims(BX), $3
	JEQ   solidRow

flatRow:
	ROW

flatPass:
	TAIL
	FLAT(0)
	GATHER(0)
	FLAT(32)
	GATHER(32)
	FLAT(64)
	GATHER(64)
	NEXT(flatPass, flatRow)
	JMP done

solidRow:
	ROW

solidPass:
	TAIL
	SOLID(0)
	GATHER(0)
	SOLID(32)
	GATHER(32)
	SOLID(64)
	GATHER(64)
	NEXT(solidPass, solidRow)

done:
	VHADDPD      Y4, Y3, Y3
	VEXTRACTF128 $1, Y3, X0
	VADDPD       X0, X3, X3
	MOVQ         sums+24(FP), DI
	VMOVUPD      X3, (DI)
	VEXTRACTI128 $1, Y5, X0
	VPADDQ       X0, X5, X5
	VPSHUFD      $0xee, X5, X0
	VPADDQ       X0, X5, X5
	VMOVQ        X5, ret+40(FP)
	VZEROUPPER
	RET
