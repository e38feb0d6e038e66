//go:build !purego

#include "go_asm.h"
#include "textflag.h"

// FOUR appends to the list at DI those of the four points at at(SI) that are in sight. The low
// bits of R13 tell which of them belong to the row.
#define FOUR(at) \
	VMOVUPD     (at+0)(SI), X0;           \
	VMOVUPD     (at+16)(SI), X2;          \
	VMOVUPD     (at+32)(SI), X1;          \
	VMOVUPD     (at+48)(SI), X3;          \
	VINSERTF128 $1, (at+64)(SI), Y0, Y0;  \
	VINSERTF128 $1, (at+80)(SI), Y2, Y2;  \
	VINSERTF128 $1, (at+96)(SI), Y1, Y1;  \
	VINSERTF128 $1, (at+112)(SI), Y3, Y3; \
	VUNPCKLPD   Y1, Y0, Y4;               \ // x
	VUNPCKHPD   Y1, Y0, Y5;               \ // y
	VUNPCKLPD   Y3, Y2, Y6;               \ // z
	VUNPCKHPD   Y3, Y2, Y7;               \ // agent and cell
	VSUBPD      Y8, Y4, Y4;               \
	VSUBPD      Y9, Y5, Y5;               \
	VSUBPD      Y10, Y6, Y6;              \
	VMULPD      Y4, Y4, Y4;               \
	VMULPD      Y5, Y5, Y5;               \
	VMULPD      Y6, Y6, Y6;               \
	VADDPD      Y5, Y4, Y4;               \
	VADDPD      Y6, Y4, Y4;               \
	VCMPPD      $2, Y11, Y4, Y4;          \ // at most the squared sight
	VMOVMSKPD   Y4, AX;                   \
	ANDL        R13, AX;                  \
	SHRL        $4, R13;                  \
	POPCNTL     AX, CX;                   \
	SHLL        $5, AX;                   \
	VMOVDQU     (R12)(AX*1), Y0;          \
	VPERMD      Y7, Y0, Y0;               \
	VMOVDQU     X0, (DI);                 \
	LEAQ        (DI)(CX*4), DI

// func searchAVX2(ix *index, centre *point, packings *[16][8]int32) int
TEXT ·searchAVX2(SB), NOSPLIT, $0-32
	MOVQ         ix+0(FP), BX
	MOVQ         centre+8(FP), AX
	MOVQ         packings+16(FP), R12
	VBROADCASTSD point_x(AX), Y8
	VBROADCASTSD point_y(AX), Y9
	VBROADCASTSD point_z(AX), Y10
	VBROADCASTSD index_squaredSight(BX), Y11
	MOVLQSX      point_cell(AX), AX
	MOVQ         index_starts(BX), R8
	LEAQ         (R8)(AX*4), R8
	MOVQ         index_rows(BX), R9
	MOVQ         (index_rows+8)(BX), R10
	MOVQ         index_found(BX), DI

row:
	MOVLQSX (R9), AX
	MOVL    (-4*const_columnsPerSight)(R8)(AX*4), SI
	MOVL    (4*const_columnsPerSight+4)(R8)(AX*4), DX
	SUBQ    SI, DX // the number of candidates
	IMULQ   $point__size, SI
	ADDQ    index_sorted(BX), SI

	// One pass covers most rows, so the processor predicts the loop.
pass:
	MOVQ    $const_overrun, CX
	CMPQ    DX, CX
	CMOVQLT DX, CX
	XORL    R13, R13
	BTSL    CX, R13
	DECL    R13
	FOUR(0)
	FOUR(128)
	FOUR(256)
	ADDQ    $(const_overrun*point__size), SI
	SUBQ    $const_overrun, DX
	JG      pass

	ADDQ $4, R9
	DECQ R10
	JNZ  row

	SUBQ index_found(BX), DI
	SHRQ $2, DI
	MOVQ DI, ret+24(FP)
	VZEROUPPER
	RET
